namespace FedActors.Data.Expressions;

/// <summary>A call of R's <c>cut</c> with stated breaks.</summary>
internal sealed class Intervals
{
    private readonly double[] _breaks;
    private readonly bool _isRight, _includesLowest;

    /// <exception cref="ExpressionException">An argument is invalid.</exception>
    public Intervals(Expression call)
    {
        Expression?[] arguments = call.Arguments(2, "x", "breaks", "labels", "include.lowest", "right");
        (Input, _breaks) = (arguments[0]!, [.. arguments[1]!.Numbers().Order()]);
        (_includesLowest, _isRight) = (Flag(arguments[3]) ?? false, Flag(arguments[4]) ?? true);
        if (_breaks.Length < 3 || _breaks.Distinct().Count() < _breaks.Length)
        {
            throw arguments[1]!.Fault("expected three or more different breaks, such as c(0, 50, 65, Inf).");
        }

        Levels = arguments[2] is not { } labels ? Labels()
            : labels.Items.Select(item => item.Literal).OfType<string>().Distinct().ToArray() is var given
                && given.Length == labels.Items.Count && given.Length == _breaks.Length - 1 ? given
            : throw labels.Fault($"expected {_breaks.Length - 1} different labels, one for each interval.");
    }

    public Expression Input { get; }

    public IReadOnlyList<double> Breaks => _breaks;

    public IReadOnlyList<string> Levels { get; }

    public IEnumerable<Expression> Conditions() => _breaks.Index().Where(each => double.IsFinite(each.Item))
        .Select(each => Grammar.Compare(Input, BelongsBelow(each.Index) ? "<=" : "<", Expression.Of(each.Item)));

    /// <summary>Returns the index of a value's interval. A value outside all intervals is missing.</summary>
    public double LevelOf(double value)
    {
        int at = Array.BinarySearch(_breaks, value), level = at < 0 ? ~at - 1 : BelongsBelow(at) ? at - 1 : at;
        return !double.IsFinite(value) ? value : level >= 0 && level < Levels.Count ? level : double.NaN;
    }

    private static bool? Flag(Expression? node) => node is null ? null
        : node.Literal is "TRUE" or "FALSE" ? node.Literal == "TRUE" : throw node.Fault($"expected TRUE or FALSE, found {node}.");

    private bool BelongsBelow(int at) => _isRight != (_includesLowest && at == (_isRight ? 0 : _breaks.Length - 1));

    /// <summary>R prints three digits, or as many as distinguish the breaks, and pads Inf to the width of -Inf.</summary>
    private string[] Labels()
    {
        string Text(double value, int digits) => double.IsFinite(value)
            ? value.ToString($"g{digits}", CultureInfo.InvariantCulture)
            : value < 0 ? "-Inf" : double.IsInfinity(_breaks[0]) ? " Inf" : "Inf";
        string[] texts = Enumerable.Range(3, 15).Select(digits => Array.ConvertAll(_breaks, value => Text(value, digits)))
            .First(each => each.Distinct().Count() == each.Length);
        return [.. texts[1..].Select(
            (end, at) => $"{(BelongsBelow(at) ? '(' : '[')}{texts[at]},{end}{(BelongsBelow(at + 1) ? ']' : ')')}")];
    }
}
