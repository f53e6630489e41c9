using Fluid;
using Fluid.Ast;
using Fluid.Ast.BinaryExpressions;
using Fluid.Values;

namespace ConsulGen.Core.Formats;

/// <summary>
/// Evaluates the Liquid of custom lint rules. All calls share one limit of steps, where a step is about one character
/// that a rule has or reads. Not thread-safe.
/// </summary>
public sealed class RuleEvaluator
{
    /// <summary>The filters whose work is at most the product of the sizes of their input and arguments.</summary>
    internal static readonly string[] Filters = (
        "append compact default downcase first join last map minus modulo plus prepend remove replace size slice sort "
        + "split strip times uniq upcase where"
    ).Split(' ');

    private const int MaxFilterSteps = 4_000_000;
    private const int MaxMessageLength = 64 * 1024;
    private const int StepsPerValue = 8;

    private readonly Func<ScalarValue, ScalarValue> _hideSecrets;
    private readonly TemplateContext _context;
    private long _remainingSteps = 200_000_000;

    /// <param name="hideSecrets">Gets each scalar before a rule sees it.</param>
    public RuleEvaluator(Func<ScalarValue, ScalarValue> hideSecrets)
    {
        _hideSecrets = hideSecrets;
        var options = new TemplateOptionsBuilder().WithCultureInfo(CultureInfo.InvariantCulture);
        foreach (var (name, filter) in new TemplateOptionsBuilder().Build().Filters)
            options.AddFilter(name, (input, arguments, context) =>
            {
                var steps = Measure(input) * (1 + (arguments.Values?.Sum(Measure) ?? 0));
                if (steps > MaxFilterSteps)
                    throw new FluidException($"The input of `{name}` is too large.");
                CountSteps(steps);
                return filter(input, arguments, context);
            });
        _context = new TemplateContext(options.Build(), StringComparer.Ordinal) { MaxOutputSize = MaxMessageLength };
    }

    /// <summary>Whether the steps are used up, so that each further call fails.</summary>
    public bool IsExhausted => _remainingSteps < 0;

    /// <summary>Sets a variable for the following calls.</summary>
    public void Set(string name, MapValue value) => _context.SetValue(name, Wrap(value));

    /// <inheritdoc cref="Set(string, MapValue)"/>
    public void Set(string name, string text) => _context.SetValue(name, StringValue.Create(text));

    /// <summary>Whether a condition is true. Unlike in Liquid, an empty text, list or mapping is false.</summary>
    /// <exception cref="FormatException">A filter has failed, or a limit is exceeded.</exception>
    public bool IsTrue(RuleText condition) => Run(condition, () => IsTrue(condition.Condition!));

    /// <summary>Renders a message, without escaping its values.</summary>
    /// <exception cref="FormatException">A filter has failed, or a limit is exceeded.</exception>
    public string Render(RuleText message) =>
        Run(message, () => message.Template.Render(_context, NullEncoder.Default));

    private T Run<T>(RuleText text, Func<T> evaluate)
    {
        try
        {
            CountSteps(text.Length);
            return evaluate();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new FormatException(e.Message, e);
        }
    }

    private bool IsTrue(Expression condition)
    {
        if (condition is AndBinaryExpression both)
            return IsTrue(both.Left) && IsTrue(both.Right);
        if (condition is OrBinaryExpression either)
            return IsTrue(either.Left) || IsTrue(either.Right);
        // Evaluate a nested comparison here. In Fluid, it would have the value of its left side, and not true or false.
        if (condition is EqualBinaryExpression { Left: BinaryExpression } equal)
            return IsTrue(equal.Left) == IsTrue(equal.Right);
        if (condition is NotEqualBinaryExpression { Left: BinaryExpression } unequal)
            return IsTrue(unequal.Left) != IsTrue(unequal.Right);
        if (condition is BinaryExpression { Right: LiteralExpression { Value: BooleanValue } } comparison)
            RefuseBooleanText(comparison.Left, Evaluate(comparison.Left), isCompared: true);
        var value = Evaluate(condition);
        RefuseBooleanText(condition, value, isCompared: false);
        var isEmpty = value is StringValue or ArrayValue or DictionaryValue && EmptyValue.Instance.Equals(value);
        return !isEmpty && value.ToBooleanValue(_context);
    }

    private FluidValue Evaluate(Expression value) => value.EvaluateAsync(_context).AsTask().GetAwaiter().GetResult();

    /// <summary>Exports have texts such as "false" in <c>vars</c>. Elsewhere, a rule tests if a text exists.</summary>
    private void RefuseBooleanText(Expression operand, FluidValue value, bool isCompared)
    {
        if (StrictLiquid.ReadBooleanText(value, _context) is not { } flag || (flag && !isCompared))
            return;
        var names = (operand as MemberExpression)?.Segments.Select(segment => segment.GetSegmentName()).ToList();
        var text = value.ToStringValue(_context);
        if (names?.Contains("vars") is true)
            throw new FluidException(
                $"`{string.Join('.', names)}` is the text \"{text}\", and no boolean. Compare it with `\"{text}\"`."
            );
    }

    private void CountSteps(long steps)
    {
        _remainingSteps -= steps;
        if (IsExhausted)
            throw new FluidException("The custom rules take too many steps.");
    }

    private long Measure(FluidValue value) =>
        value switch
        {
            ArrayValue list => 1 + list.Values.Sum(Measure),
            StringValue => 1 + value.ToStringValue(_context).Length,
            _ => 1,
        };

    private DictionaryValue Wrap(MapValue map) => DictionaryValue.Create(new Mapping(map, this));

    private FluidValue Convert(Value? value)
    {
        CountSteps(StepsPerValue + ((value as ScalarValue)?.Text.Length ?? 0));
        return value switch
        {
            MapValue map => Wrap(map),
            ListValue list => ArrayValue.Create([.. list.Items.Select(Convert)]),
            ScalarValue scalar => TemplateMapping.ConvertScalar(_hideSecrets(scalar)),
            SecretValue => StringValue.Create("***"),
            null or PendingMerge => NilValue.Instance,
        };
    }

    /// <summary>Converts only the values that a rule reads.</summary>
    private sealed class Mapping(MapValue map, RuleEvaluator evaluator) : IFluidIndexable
    {
        public int Count => map.Entries.Length;

        public IEnumerable<string> Keys => map.Entries.Select(entry => entry.Key);

        public bool TryGetValue(string name, out FluidValue value)
        {
            var found = map[name];
            value = evaluator.Convert(found);
            return found is not null;
        }
    }
}
