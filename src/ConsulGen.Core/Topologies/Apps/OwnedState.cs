using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Keys or a service that a running app depends on: an item of its preset's <c>owns</c>.</summary>
public sealed class OwnedState
{
    private readonly Template _name;

    internal OwnedState(Template name, string loss, string move)
    {
        _name = name;
        Loss = loss;
        Move = move;
    }

    /// <summary>A sentence that says what breaks if it moves while the app runs.</summary>
    public string Loss { get; }

    /// <summary>Sentences with the steps that move it safely.</summary>
    public string Move { get; }

    /// <summary>Says where an app has it, such as "the keys below vault/".</summary>
    public string Locate(App app) => _name.Render(app.Settings, Escapes.ForPath(".hcl"), null).Text ?? "";
}
