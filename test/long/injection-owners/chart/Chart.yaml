apiVersion: v2
name: manifests
description: Renders the manifests in its values.
version: 1.0.0
