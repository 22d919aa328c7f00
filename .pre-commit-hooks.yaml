- id: audit-policy-validate
  name: validate audit policies
  description: Finds what kube-apiserver would refuse.
  language: script
  entry: tools/run.sh validate
  args: [.]
  files: &files \.(ya?ml|json|tf|tfvars|hcl|sh|bu|ign|j2|tpl|tftpl|tmpl)$
  pass_filenames: false
- id: audit-policy-lint
  name: lint audit policies
  description: Finds mistakes in audit policies that kube-apiserver accepts.
  language: script
  entry: tools/run.sh lint
  args: [.]
  files: *files
  pass_filenames: false
- id: audit-policy-test
  name: test audit policies
  description: Runs the tests in *.audit-test.yaml files.
  language: script
  entry: tools/run.sh test
  args: [.]
  files: *files
  pass_filenames: false
