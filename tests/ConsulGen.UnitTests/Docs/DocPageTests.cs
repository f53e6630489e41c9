namespace ConsulGen.Tests.Docs;

/// <summary>Files on the documentation pages are written, their commands run, and their links work.</summary>
[Collection(CurrentDirectory.Name)]
public sealed partial class DocPageTests
{
    private const string Tutorial = "docs/start/tutorial.md";

    public static TheoryData<string> Pages => [.. DocPage.All];

    public static TheoryData<string> PagesWithoutGit => [.. DocPage.All.Except([Tutorial])];

    [ConditionalFact("git")]
    public void the_tutorial_shows_what_its_commands_print() => shows_what_its_commands_print(Tutorial);

    [Theory]
    [MemberData(nameof(PagesWithoutGit))]
    public void shows_what_its_commands_print(string page)
    {
        using var scratch = new ScratchDirectory();
        var shown = Block()
            .Replace(DocPage.Text(page), block =>
            {
                var (kind, name, text) = (
                    block.Groups["kind"].Value,
                    block.Groups["name"].Value,
                    block.Groups["text"].Value
                );
                if (name.Length > 0)
                    scratch.WriteExactly(
                        name,
                        kind == "diff" ? ApplyDiff(File.ReadAllText(scratch[name]), text) : text
                    );
                return kind == "console" ? $"```console\n{Run(text, scratch.Path)}```" : block.Value;
            });
        Golden.CheckFile(Repository.PathOf(page), shown);
    }

    /// <summary>Nothing is published, so any account in such an address would be a stranger's.</summary>
    [Fact]
    public void no_page_fetches_consulgen_from_an_account() =>
        Assert.All(DocPage.All, page => Assert.DoesNotMatch(Owner(), DocPage.Text(page)));

    [Theory]
    [MemberData(nameof(Pages))]
    public void links_have_existing_targets(string page)
    {
        var directory = Path.GetDirectoryName(Repository.PathOf(page)) ?? Repository.Root;
        var dead = Link()
            .Matches(DocPage.Text(page))
            .Select(m => m.Groups[1].Value)
            .Where(l => !l.Contains("://", StringComparison.Ordinal))
            .Where(link => !Exists(link.Split('#')));
        Assert.Empty(dead);

        bool Exists(string[] link)
        {
            var target = link[0].Length == 0 ? Repository.PathOf(page) : Path.Join(directory, link[0]);
            return Path.Exists(target) && (link.Length == 1 || Anchors(File.ReadAllText(target)).Contains(link[1]));
        }
    }

    [Fact]
    public void messages_templates_and_examples_name_existing_pages()
    {
        string[] directories = ["src", "inventories", "schemas", "packaging"];
        var missing =
            from directory in directories
            from file in Directory.GetFiles(Repository.PathOf(directory), "*", SearchOption.AllDirectories)
            where !file.EndsWith(".pyc", StringComparison.Ordinal)
            from Match page in PagePath().Matches(File.ReadAllText(file))
            where !File.Exists(Repository.PathOf(page.Value))
            select $"{file}: {page.Value}";
        Assert.Empty(missing);
    }

    /// <summary>SECURITY.md names the test for each promise.</summary>
    [Fact]
    public void security_names_tests_that_exist()
    {
        var tests = Directory
            .GetFiles(Repository.PathOf("tests"), "*Tests.cs", SearchOption.AllDirectories)
            .Select(Path.GetFileNameWithoutExtension)
            .ToHashSet();
        var named = TestName().Matches(DocPage.Text("SECURITY.md")).Select(m => m.Groups[1].Value).ToList();
        Assert.NotEmpty(named);
        Assert.All(named, t => Assert.Contains(t, tests));
    }

    [Fact]
    public void the_index_leads_to_every_page()
    {
        var index = DocPage.Text("docs/README.md");
        Assert.All(DocPage.All.Except(["README.md", "docs/README.md"]), page =>
            Assert.Contains(
                $"]({Path.GetRelativePath("docs", page).Replace('\\', '/')})",
                index,
                StringComparison.Ordinal
            )
        );
    }

    private static string ReadmeInventory =>
        Block().Matches(DocPage.Text("README.md")).First(b => b.Groups["kind"].Value == "yaml").Groups["text"].Value;

    [Fact]
    public void the_readme_lists_the_files_of_its_inventory()
    {
        var bundle = Inputs.Built(Inputs.CompileFiles([new SourceText("staging.yml", ReadmeInventory)], "staging"));
        var paths = bundle
            .Files.Select(file => file.Path)
            .Where(path => !path.StartsWith("hosts/dc1/consul", StringComparison.Ordinal));
        var lines = string.Join('\n', paths.Order(StringComparer.Ordinal));
        DocPage.CheckPart("README.md", "tree", $"```text\n{lines}\n```\n");
    }

    [Fact]
    public void the_readme_shows_the_start_of_a_comment()
    {
        using var scratch = new ScratchDirectory();
        var inventory = ReadmeInventory;
        scratch.Write("old/staging.yml", inventory);
        scratch.Write("staging.yml", inventory.Replace("{ web:", "{ www:", StringComparison.Ordinal));
        var plan = CurrentDirectory.Run(scratch.Path, "plan", "old/staging.yml", "staging.yml", "--format", "markdown");
        var lines = plan.Out.Split("\n\n**Changes**")[0].Split('\n');
        DocPage.CheckPart("README.md", "comment", string.Concat(lines.Select(line => $"> {line}".TrimEnd() + "\n")));
    }

    [Fact]
    public void the_readme_shows_a_finding()
    {
        using var scratch = new ScratchDirectory();
        scratch.Write("staging.yml", ReadmeInventory.Replace("1:3", "1:4", StringComparison.Ordinal));
        var finding = CurrentDirectory.Run(scratch.Path, "lint", "staging.yml").Out;
        DocPage.CheckPart("README.md", "finding", $"```text\n{finding.TrimEnd()}\n```\n");
    }

    /// <summary>The recording is from the lab. <c>LauncherTests</c> checks the output of <c>apply</c>.</summary>
    [Fact]
    public void the_readme_shows_what_audit_prints() =>
        DocPage.CheckExcerpt(
            "README.md",
            "consulgen audit",
            Tool.Run("audit", Path.Join(Cases.DirectoryPath, "audit/hand-made-1.21.4.json")).Out
        );

    /// <summary>The README has two commands for a clone. This test run is the second one.</summary>
    [Fact]
    public void readmes_first_commands_work()
    {
        using var scratch = new ScratchDirectory();
        var commands = Block()
            .Matches(DocPage.Text("README.md"))
            .First(b => b.Groups["kind"].Value == "sh")
            .Groups["text"]
            .Value.TrimEnd()
            .Split('\n');
        Assert.Equal(2, commands.Length);
        Assert.Equal("dotnet test", commands[1]);
        var words = commands[0].Split(' ');
        Assert.Equal(["dotnet", "run", "--project"], words[..3]);
        Assert.NotEmpty(Directory.GetFiles(Repository.PathOf(words[3]), "*.csproj"));
        scratch.Write(words[6], DocPage.Text(words[6]));
        var ran = CurrentDirectory.Run(scratch.Path, words[5..]);
        Assert.Equal(0, ran.ExitCode);
        Assert.NotEmpty(Directory.GetFiles(scratch.Path, "manifest.json", SearchOption.AllDirectories));
    }

    /// <summary>Replaces the lines with a minus by those with a plus.</summary>
    private static string ApplyDiff(string text, string diff)
    {
        var lines = diff.TrimEnd('\n').Split('\n');
        var old = string.Concat(lines.Where(line => line[0] != '+').Select(line => line[1..] + "\n"));
        var next = string.Concat(lines.Where(line => line[0] != '-').Select(line => line[1..] + "\n"));
        Assert.Contains(old, text, StringComparison.Ordinal);
        return text.Replace(old, next, StringComparison.Ordinal);
    }

    /// <summary>The commands of a block with their present output.</summary>
    private static string Run(string block, string directory)
    {
        var text = new StringBuilder();
        foreach (var command in block.Split('\n').Where(line => line.StartsWith("$ ", StringComparison.Ordinal)))
        {
            var words = command[2..].Split(' ');
            text.Append(command).Append('\n');
            if (words[0] == "consulgen")
            {
                var ran = CurrentDirectory.Run(directory, words[1..]);
                text.Append(ran.Out).Append(ran.Error);
            }
            else if (words[0] == "git")
            {
                string[] author = ["-c", "user.name=test", "-c", "user.email=test@example.org"];
                var ran = Support.Run.Program("git", [.. author, .. words[1..]], directory: directory);
                Assert.True(ran.ExitCode == 0, ran.Error);
            }
            else
            {
                Assert.Equal("cat", words[0]);
                foreach (var file in words[1..])
                    text.Append(File.ReadAllText(Path.Join(directory, file)));
            }
        }

        return text.ToString();
    }

    [GeneratedRegex(
        "^```(?<kind>[a-z]+)(?: (?<name>[a-z0-9./]+))?\n(?<text>.*?)^```",
        RegexOptions.Multiline | RegexOptions.Singleline
    )]
    private static partial Regex Block();

    [GeneratedRegex(@"(?<=github\.com/|ghcr\.io/|uses: |--repo )[\w-]+(?=/consulgen)|[\w-]+(?=\.github\.io/consulgen)")]
    private static partial Regex Owner();

    /// <summary>The anchors that GitHub creates for headings.</summary>
    private static HashSet<string> Anchors(string page) =>
        [
            .. Heading()
                .Matches(page)
                .Select(m => NoAnchor().Replace(m.Groups[1].Value.ToLowerInvariant(), "").Replace(' ', '-')),
        ];

    [GeneratedRegex(@"\bdocs/[a-z/-]+\.md")]
    private static partial Regex PagePath();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NoAnchor();

    [GeneratedRegex("`([A-Z][A-Za-z]+Tests)`")]
    private static partial Regex TestName();

    [GeneratedRegex(@"\]\(([^)]+)\)")]
    private static partial Regex Link();
}
