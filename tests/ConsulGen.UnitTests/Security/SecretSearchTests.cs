namespace ConsulGen.Tests.Security;

public sealed class SecretSearchTests
{
    private const string Password = "Xk29fjs83ksLq0";
    private const string Token = "11111111-2222-3333-4444-555555555555";
    private const string Key = "/WFkZS11cC1tYWRlLXVwLW1hZGUtdXAtbWFkZS11cCE=";

    [Theory]
    [InlineData($"requirepass {Password}")]
    [InlineData($"machine example.org login backup password {Password}")]
    [InlineData($"<password>{Password}</password>")]
    [InlineData($"Authorization: Bearer {Password}")]
    [InlineData($"mysql -p{Password} shop")]
    [InlineData($"DB_PASSWORD=!{Password}")]
    [InlineData($"CONSUL_HTTP_AUTH=app:{Password}")]
    [InlineData($"CONSUL_LICENSE=02{Password}{Password}{Password}{Password}{Password}")]
    [InlineData($"server {{ encrypt = \"{Key}\" }}")]
    [InlineData($"private_key: {Key}")]
    [InlineData($"consul agent -encrypt {Key}")]
    [InlineData($"tokens {{\n  initial_management = \"{Token}\"\n}}")]
    [InlineData($"proxy_set_header X-Consul-Token \"{Token}\";")]
    [InlineData($"https://a.example.org/c?sv=2022-11-02&sig={Password}")]
    [InlineData($"https://hooks.slack.com/services/T0000/B0000/{Password}{Password}")]
    [InlineData($"db:5432:shop:shop:{Password}")]
    [InlineData("password: changeme")]
    [InlineData("-----BEGIN PGP PRIVATE KEY BLOCK-----")]
    [InlineData("DB_PASSWORD=6Fi,yYK:o2fVSehfRdOD")]
    [InlineData("password: W)z?6TZUF>64K8)f")]
    [InlineData("password: #7TZuq{Fx4K8a")]
    [InlineData("DB_PASSWORD=Xy7(kq2Lm9z")]
    [InlineData("password=correct.horse.battery")]
    [InlineData($"DB_PASSWORD_PROD={Password}")]
    [InlineData("SECRET_KEY_BASE=9f86d081884c7d659a2feaa0c55ad015")]
    [InlineData($"token_for_backups: {Token}")]
    [InlineData($"secret_id_prod = \"{Token}\"")]
    [InlineData($"backup --key {Token}")]
    [InlineData("token: s3cr3t!")]
    [InlineData("RABBITMQ_ERLANG_COOKIE=SWQOKXDSQZLRPCLNMEQG")]
    [InlineData("RABBITMQ_ERLANG_COOKIE=Xk29fjQp1z")]
    [InlineData("client_secret = kqzvhwpxrmtd")]
    [InlineData("JWT_SECRET=XKQWVBZPLMRTNHD")]
    [InlineData($"Server=db;Password={Password};Timeout=5")]
    public void a_secret_is_found_once(string text) => Assert.Single(SecretSearch.Find(text));

    [Theory]
    [InlineData("-----BEGIN CERTIFICATE-----")]
    [InlineData("password requisite pam_pwquality.so")]
    [InlineData("passwd:         files systemd")]
    [InlineData("curl -u \"$user:$password\" -H \"Authorization: Bearer $token\" example.org")]
    [InlineData("curl \"http://localhost:8500/v1/kv/a?token=$TOKEN&dc=dc1\"")]
    [InlineData("PASSWORD=\"$dbPassword\"")]
    [InlineData("token = os.environ['TOKEN']")]
    [InlineData("client = consul.Consul(token=token)")]
    [InlineData("password = args.password")]
    [InlineData("admin_password = $__file{/etc/grafana/admin}")]
    [InlineData("password: !vault |")]
    [InlineData("private_key = /etc/app2/key.pem")]
    [InlineData("private_key: certs/server.key")]
    [InlineData("ssh_private_key: ~/.ssh/id_ed25519")]
    [InlineData("psql --no-password shop")]
    [InlineData("gpg --encrypt backup.tar")]
    [InlineData("proxy_pass backend1;")]
    [InlineData($"PublicKey = {Key}")]
    [InlineData($"# password = {Password}")]
    [InlineData("  server app101 10.0.0.1:80 check cookie app101")]
    [InlineData("use_auto_auth_token = \"force\"")]
    [InlineData("  token: 10000")]
    [InlineData("ETCD_INITIAL_CLUSTER_TOKEN=\"k8s-etcd-cluster-1\"")]
    [InlineData("secret: secret/data/shop")]
    [InlineData("token = \"Ask the platform team for one.\"")]
    [InlineData("read -rs -p \"Password: \" PASSWORD")]
    [InlineData("echo \"Wrong password: aborting\" >&2")]
    [InlineData("echo \"usage: $0 --token TOKEN [--password PASSWORD]\"")]
    [InlineData($"kms_key_id = \"{Token}\"")]
    [InlineData($"token_accessor: {Token}")]
    [InlineData("key: 36A1D7869245C8950F966E92D8576A8BA88D21E9")]
    [InlineData("key_exchange = ECDHE-RSA-AES256-GCM-SHA384")]
    [InlineData("auth_backend = postgresql.service")]
    [InlineData("password=${K8S_DB1}:${PW2}")]
    [InlineData("password = io.BytesIO()")]
    [InlineData("/* SPDX-License-Identifier: GPL-2.0-or-later */")]
    [InlineData("\"license\": \"BSD-3-Clause\"")]
    [InlineData("token = healthchecks")]
    [InlineData("secret = postgresqlmain")]
    [InlineData("encrypt_cipher = AES256GCMSHA384")]
    [InlineData($"token_audience = {Token}")]
    public void an_ordinary_line_has_no_secret(string text) => Assert.Empty(SecretSearch.Find(text));

    [Theory]
    [InlineData("DB_PASSWORD=VALUE")]
    [InlineData("password: VALUE")]
    [InlineData("password = \"VALUE\"")]
    [InlineData("api_token: 'VALUE'")]
    [InlineData("export DB_PASSWORD_PROD=VALUE")]
    [InlineData("requirepass VALUE")]
    [InlineData("backup --password VALUE --all")]
    public void nearly_all_generated_passwords_are_found(string line)
    {
        const string Alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
        var random = new Random(1);
        // The punctuation of Ansible's `password` lookup and of Terraform's `random_password`.
        foreach (var alphabet in (string[])[Alphanumeric + ".,:-_", Alphanumeric + "!@#$%&*()-_=+[]{}<>:?"])
        {
            var passwords = Enumerable.Range(0, 1000).Select(i => random.GetString(alphabet, 12 + (i % 21)));
            Assert.InRange(passwords.Count(p => SecretSearch.Contains(line.Replace("VALUE", p))), 980, 1000);
        }
    }

    [Fact]
    public void a_plain_token_stops_no_build_but_is_not_imported()
    {
        const string Line = "CONSUL_HTTP_TOKEN=supersecret";
        Assert.Equal((false, true), (SecretSearch.Contains(Line), new SecretGuess([]).IsIn(Line)));
    }

    [Fact]
    public void each_secret_of_a_line_is_found() =>
        Assert.Equal(
            ["first-1a", "second-2b"],
            SecretSearch.Find("""{"a_password":"first-1a","url":"db://a:second-2b@db"}""").Select(match => match.Text)
        );
}
