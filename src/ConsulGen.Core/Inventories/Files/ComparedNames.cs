using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Finds the comparisons in a template that no host can meet.</summary>
internal static class ComparedNames
{
    /// <summary>For groups and traits, which another environment with the same template can have.</summary>
    public const string Rule = "absent-name-in-template";

    /// <summary>The comparisons that are wrong in every inventory.</summary>
    public static IEnumerable<TemplateProblem> FindMistakes(Template template)
    {
        string[] roles = [.. Role.All.Select(role => role.Name)];
        foreach (var (key, name, isEquality) in template.Comparisons)
        {
            if (key != "role" && isEquality)
                yield return template.Locate(
                    name,
                    $"`{key}` is a list, so it never equals \"{name.Truncate()}\".",
                    $"Write `{key} contains \"{name.Truncate()}\"`."
                );
            else if (key == "role" && !roles.Any(role => isEquality ? role == name : role.Contains(name)))
                yield return template.Locate(
                    name,
                    $"No host can have the role \"{name.Truncate()}\".",
                    Suggestion.Ask(name, roles) ?? $"Use one of these: {string.Join(", ", roles)}."
                );
        }
    }

    /// <summary>The groups and traits that this inventory lacks.</summary>
    public static IEnumerable<TemplateProblem> FindAbsent(Template template, Inventory inventory)
    {
        foreach (var (key, name, _) in template.Comparisons.Where(one => one.Key != "role" && !one.IsEquality))
        {
            var (known, others) = key == "groups"
                ? (inventory.GroupNames, inventory.TraitNames)
                : (inventory.TraitNames, inventory.GroupNames);
            if (known.Contains(name))
                continue;
            var help = others.Contains(name)
                ? $"Test `{(key == "groups" ? "traits" : "groups")}` instead, which has that name."
                : Suggestion.Ask(name, known)
                    ?? $"Use a name below `{key}` in this inventory. Templates don't see the groups of Ansible.";
            var message = $"The inventory has no {key[..^1]} `{name.Truncate()}`, so this matches no host.";
            yield return template.Locate(name, message, help);
        }
    }
}
