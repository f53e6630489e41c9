namespace ConsulGen.Tests;

/// <summary>A change that a diff hides would be in no snapshot. In these rows, <c>|</c> separates lines.</summary>
public class LineDiffTests
{
    [Theory]
    [InlineData("a=1|b=2", "a=1|b=2", "")]
    [InlineData("a=1|b=2", "a=1|b=3", "~ b=3")]
    [InlineData("a=1|b=2", "a=1|c=2", "- b=2|+ c=2")]
    [InlineData("a=1|b=2", "a=1|b=2|b=3", "+ b=3")]
    [InlineData("a=1|b=2", "b=2|a=1", "+ b=2|- b=2")]
    [InlineData("a|b|c|d", "a", "- b|- c|- d")]
    [InlineData("a|b|c|d|e", "a", "- b|- …|- e")]
    [InlineData("[Unit]|a=1|[Service]|b=2", "[Unit]|a=1|[Service]|b=2|c=3", "  [Service]|+ c=3")]
    [InlineData("a:|  b:|    c: 1|    d: 2", "a:|  b:|    c: 1|    d: 3", "  a:|    b:|~     d: 3")]
    public void shows_each_changed_line_inside_its_blocks(string old, string next, string diff) =>
        Assert.Equal(diff, string.Join('|', LineDiff.Create(old.Split('|'), next.Split('|'))));
}
