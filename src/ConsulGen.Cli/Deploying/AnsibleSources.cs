using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// The files of the team's Ansible inventory, from which an inventory's hosts are exported. If they change and the
/// export stays the same, <c>prepare</c> lists them in <c>EXPORT.sum</c>. That shows the gate, which never runs
/// Ansible, that the export is still right.
/// </summary>
internal sealed class AnsibleSources
{
    public static readonly ImmutableArray<string> VariableDirectories = ["group_vars", "host_vars"];

    private readonly CompiledInventory _inventory;
    private readonly string _output;
    private readonly List<string> _paths;
    private readonly GitSession _git;

    private AnsibleSources(CompiledInventory inventory, AnsibleInput input, string output, GitSession git)
    {
        _inventory = inventory;
        _output = output;
        _git = git;
        _paths = [.. ListPaths(input)];
    }

    public string SumFile => _inventory.AnsibleExports[0] + ".sum";

    /// <param name="output">The directory of the bundles.</param>
    /// <returns>Null if no hosts are exported from <c>deploy.ansible_inventory</c>.</returns>
    public static AnsibleSources? Find(CompiledInventory inventory, string output, GitSession git) =>
        inventory is { Topology.Deploy.Ansible: { } input, AnsibleExports.IsEmpty: false }
            ? new AnsibleSources(inventory, input, output, git)
            : null;

    /// <summary>The options that give these sources to a program of Ansible.</summary>
    public static IEnumerable<string> ListArguments(AnsibleInput input) =>
        input.Sources.SelectMany(source => new[] { "-i", UserPath.ExpandHome(source) });

    /// <summary>The directories whose <c>group_vars</c> and <c>host_vars</c> Ansible reads.</summary>
    public static IEnumerable<string> ListHomes(AnsibleInput input) =>
        input
            .Sources.Select(UserPath.ExpandHome)
            .Select(source => Directory.Exists(source) ? source : InventoryInput.DirectoryOf(source))
            .Concat(input.PlaybookDirectory is { } playbooks ? [UserPath.ExpandHome(playbooks)] : [])
            .Distinct();

    /// <summary>The full path of <c>deploy.ansible_playbook_dir</c>. Null if the inventory names none.</summary>
    /// <exception cref="InputException">It doesn't exist, which Ansible would ignore.</exception>
    public static string? FindPlaybookDirectory(AnsibleInput input)
    {
        if (input.PlaybookDirectory is not { } written)
            return null;
        var path = UserPath.ExpandHome(written);
        return Directory.Exists(path)
            ? Path.GetFullPath(path)
            : throw new InputException($"{path} is no directory. Correct `deploy.{AnsibleInput.PlaybookKey}`.");
    }

    /// <summary>The files that have changed since a commit, and that no export has read since.</summary>
    /// <returns>Paths from the current directory, in ordinal order.</returns>
    public List<string> ListUnexported(GitCommit since)
    {
        var changed = ListChanged(since, _paths).FindAll(IsAnsibleFile);
        // A branch can export its hosts in one commit, and change them again in a later one.
        if (changed.Count > 0 && ListChanged(since, _inventory.AnsibleExports).Count > 0)
        {
            var last = FindLastExport(since.Enter(SumFile).Commit.Repository);
            changed = last is null ? [] : [.. changed.Intersect(ListChanged(last, _paths))];
        }

        if (changed.Count == 0 || !File.Exists(SumFile))
            return changed;
        var recorded = ReadSums().Split('\n').ToHashSet();
        var sums = FormatSums(changed);
        return [.. changed.Where((_, index) => !recorded.Contains(sums[index]))];
    }

    /// <summary>The files that have changed since the commit of the last export.</summary>
    /// <returns>Null if Git can't say, because that export isn't committed.</returns>
    public List<string>? ListUnexported() =>
        _git.FindRepository(SumFile) is { } repository && FindLastExport(repository) is { } last
            ? ListUnexported(last)
            : null;

    /// <summary>Updates <see cref="SumFile"/>, right after the hosts were exported.</summary>
    /// <returns>Whether it has changed.</returns>
    public bool RecordExport()
    {
        var text = "";
        if (_git.FindRepository(SumFile) is { } repository && FindLastExport(repository) is { } last)
        {
            // A later commit can also undo an earlier one.
            var inside = _paths.FindAll(last.Covers);
            var undone = inside.Count == 0 ? [] : last.ListFilesChangedLater(inside).Select(FromCurrentDirectory);
            var files = ListChanged(last, _paths).Union(undone).Where(IsAnsibleFile).Order(StringComparer.Ordinal);
            text = string.Concat(FormatSums([.. files]).Select(line => line + "\n"));
        }

        if (text == (File.Exists(SumFile) ? ReadSums() : ""))
            return false;
        LinkPolicy.CheckToWrite(SumFile);
        if (text == "")
            File.Delete(SumFile);
        else
            FileContent.WriteText(SumFile, text);
        return true;
    }

    private string ReadSums() => InputFile.ReadText(SumFile, Limits.Bytes).Text.ReplaceLineEndings("\n");

    /// <returns>Null if an export isn't committed yet, which makes it the newest change.</returns>
    private GitCommit? FindLastExport(GitRepository repository)
    {
        var exports = _inventory.AnsibleExports;
        return repository.FindLastCommit(exports) is { } last && ListChanged(last, exports).Count == 0 ? last : null;
    }

    /// <summary>
    /// A line for each file, which holds only for this content together with these exports. It hashes what Git stores,
    /// so that nobody can guess the content of an encrypted file from it.
    /// </summary>
    private List<string> FormatSums(List<string> files)
    {
        var hashes = new Dictionary<string, string>();
        var present = files.Concat(_inventory.AnsibleExports).Where(File.Exists);
        foreach (var group in present.GroupBy(file => _git.FindRepository(file)!))
            foreach (var (file, hash) in group.Zip(group.Key.HashFiles(group)))
                hashes[file] = hash;
        var exports = string.Concat(_inventory.AnsibleExports.Select(hashes.GetValueOrDefault));
        var home = InventoryInput.DirectoryOf(SumFile);
        return files.ConvertAll(file =>
        {
            // A submodule is one entry, with its commit as its content.
            var content = Directory.Exists(file) ? _git.FindRepository(file)!.DescribeHead("") : null;
            var sum = new Content(exports + (content ?? hashes.GetValueOrDefault(file, "deleted"))).Hash[..32];
            return $"{sum}  {LocalPath.GetRelativePath(home, file)}";
        });
    }

    /// <summary>An Ansible inventory that is a directory can also have our own files.</summary>
    private bool IsAnsibleFile(string file)
    {
        var full = Path.GetFullPath(file);
        var own = _inventory.Files.Concat(_inventory.Sources).Select(source => source.Location);
        return !own.Concat(_inventory.AnsibleExports).Append(SumFile).Any(path => Path.GetFullPath(path) == full)
            && !LinkPolicy.IsBelow(full, Path.GetFullPath(_output));
    }

    /// <summary>The files at or below these paths that differ from a commit, including untracked ones.</summary>
    /// <returns>Paths from the current directory, in ordinal order. It skips paths outside the repository.</returns>
    private static List<string> ListChanged(GitCommit commit, IEnumerable<string> paths)
    {
        var inside = paths.Where(commit.Covers).ToList();
        var untracked = from path in inside
                        group path by commit.Enter(path).Commit.Repository into near
                        from file in near.Key.ListUntracked(near)
                        select Path.Join(near.Key.Root, file);
        var files = inside.SelectMany(commit.ListChangedFiles).Concat(untracked);
        return [.. files.Select(FromCurrentDirectory).Distinct().Order(StringComparer.Ordinal)];
    }

    private static string FromCurrentDirectory(string path) => LocalPath.GetRelativePath(".", path);

    /// <summary>The sources, the variables that Ansible reads with them, and the targets of their links.</summary>
    private static IEnumerable<string> ListPaths(AnsibleInput input)
    {
        var variables = ListHomes(input).SelectMany(_ => VariableDirectories, LocalPath.Join);
        foreach (var path in input.Sources.Select(UserPath.ExpandHome).Concat(variables))
        {
            yield return path;
            if (new FileInfo(path).LinkTarget is { } target)
                yield return Path.GetFullPath(target, Path.GetDirectoryName(Path.GetFullPath(path))!);
        }
    }
}
