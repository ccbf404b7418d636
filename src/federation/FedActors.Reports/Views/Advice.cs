namespace FedActors.Reports.Views;

/// <summary>
/// What an operator can do about a run: words around typed steps. Write it as an interpolated string, such as
/// <c>$"{new NextStep.Stop()} ends the run"</c>. A step becomes text only in <see cref="Render"/>.
/// </summary>
/// <remarks>A plain string does not convert to advice, because it would have lost its steps.</remarks>
[InterpolatedStringHandler]
internal sealed class Advice
{
    // Each part is a string or a NextStep.
    private readonly List<object> _parts = [];

    /// <summary>The compiler calls this constructor, and then appends the parts.</summary>
    public Advice(int literalLength, int formattedCount)
    {
    }

    /// <summary>The steps in the order in which the advice mentions them.</summary>
    public IEnumerable<NextStep> Steps => _parts.OfType<NextStep>();

    /// <summary>Returns a clause without a full stop. Commands are enclosed in backticks.</summary>
    public string Render(string run) =>
        string.Concat(_parts.Select(part => part is NextStep step ? $"`{step.Render(run)}`" : (string)part));

    public void AppendLiteral(string words) => _parts.Add(words);

    public void AppendFormatted(object? value)
    {
        switch (value)
        {
            case Advice nested:
                _parts.AddRange(nested._parts);
                break;
            case NextStep step:
                _parts.Add(step);
                break;
            default:
                _parts.Add($"{value}");
                break;
        }
    }
}
