# A program that reads the variables of Consul's API client, or that you configure yourself.
options:
  user: {}
files:
  consul.env: { template: app.env, action: restart }
  token: { template: app-token, action: restart }
