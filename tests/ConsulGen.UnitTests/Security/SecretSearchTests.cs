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
    public void an_ordinary_line_has_no_secret(string text) => Assert.Empty(SecretSearch.Find(text));

    [Fact]
    public void each_secret_of_a_line_is_found() =>
        Assert.Equal(
            ["first-1a", "second-2b"],
            SecretSearch.Find("""{"a_password":"first-1a","url":"db://a:second-2b@db"}""").Select(match => match.Text)
        );
}
