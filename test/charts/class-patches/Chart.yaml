apiVersion: v2
name: class-patches
description: Renders the inline patches of a ClusterClass to a JSON patch. Helm and Cluster API both use Go templates with Sprig.
version: 0.1.0
