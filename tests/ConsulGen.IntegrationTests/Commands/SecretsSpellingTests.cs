namespace ConsulGen.Tests.Commands;

/// <summary>No secret is lost on a disk that ignores case.</summary>
public sealed class SecretsSpellingTests : SecretsFixture
{
    [Fact]
    public void a_host_that_changes_the_case_of_its_name_has_a_certificate()
    {
        Succeed(Edit(Secured, "web", "WEB"), "--new-cluster");

        Succeed(Secured);

        Succeed(Secured, "--check");
        Assert.Contains("hosts/dc1/web1.pem", Files().Keys);
        Assert.DoesNotContain("hosts/dc1/WEB1.pem", Files().Keys);
    }

    [ConditionalFact(Needs.IgnoredCase)]
    public void a_file_in_another_case_is_not_replaced()
    {
        Write("Gossip.key", Key);

        Says("would replace Gossip.key", Fail(Version + "gossip: {}\n" + Hosts, "--new-cluster"));
    }
}
