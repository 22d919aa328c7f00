# profile: allow-list
module "cluster" {
  source = "./modules/cluster"
  audit  = true

  audit_policy = <<-POLICY
    apiVersion: audit.k8s.io/v1
    kind: Policy
    omitStages: [RequestReceived]
    rules:
      # may: matches every request
      - level: Metadata
        # want: users
        user: [alice]
      - level: None
  POLICY
}
