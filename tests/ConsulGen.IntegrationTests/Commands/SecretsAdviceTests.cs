using ConsulGen.Secrets;

namespace ConsulGen.Tests.Commands;

/// <summary>Whoever does what <c>consulgen secrets</c> says keeps working secrets.</summary>
public sealed class SecretsAdviceTests : SecretsFixture
{
    private const string Token = "tokens.json#dc1.web2.agent";

    [Fact]
    public void a_host_that_comes_back_before_a_deployment_has_its_secrets()
    {
        Succeed(Secured, "--new-cluster");
        var before = Files();

        Says("--drop-previous unused", Succeed(Edit(Secured, "[1:2]", "[1:1]")).Error);
        Succeed(Secured);

        Assert.Empty(ChangedSince(before));
    }

    [Fact]
    public void a_dropped_token_does_not_come_back()
    {
        Succeed(Secured, "--new-cluster");
        var token = Read(Token);

        Succeed(Edit(Secured, "[1:2]", "[1:1]"), "--drop-previous", "unused");
        Succeed(Secured);

        Assert.NotEqual(token, Read(Token));
    }

    [Fact]
    public void a_certificate_outlasts_one_missed_monthly_run()
    {
        Succeed(Secured, "--new-cluster");
        Now += SecretsRequest.CertificateLifetime - TimeSpan.FromDays(2 * 31 + 1);

        Says("renewed", Succeed(Secured).Out);
    }

    [Fact]
    public void the_check_suggests_an_update_only_if_that_helps()
    {
        Succeed(Secured, "--new-cluster");
        Assert.EndsWith("--renew-before 300d\n", CheckAfter(days: 100, "--renew-before", "300d"));

        Write("hosts/dc1/web1.pem", Read("hosts/dc1/web2.pem"));
        Assert.DoesNotContain("To update", CheckAfter(days: 0));
    }

    private string CheckAfter(int days, params string[] options)
    {
        Now += TimeSpan.FromDays(days);
        return Secrets(Secured, ["--check", .. options]).Error;
    }
}
