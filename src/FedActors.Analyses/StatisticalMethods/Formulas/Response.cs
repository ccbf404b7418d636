namespace FedActors.Analyses.StatisticalMethods.Formulas;

internal enum OutcomeKind { Binary, Count, Number, Causes }

/// <summary>A model's outcome, encoded as a number: for a binary outcome, 1 if the event occurred and 0 otherwise.</summary>
internal sealed class Response
{
    // The number or level index that represents the event, or null if the outcome values are used unchanged.
    private readonly double? _event;
    private readonly bool _isSurvival;

    public Response(Formula formula, Study study, OutcomeKind kind, string? eventLevel)
    {
        (Variable, Kind) = (new Variable(formula.Outcome, study), kind);
        (Label, _isSurvival) = (Variable.Label, formula.Time is not null);
        if (kind == OutcomeKind.Causes)
        {
            return;
        }

        if (kind != OutcomeKind.Binary)
        {
            if (Variable.Levels is not null || formula.Event is not null)
            {
                string found = formula.Event is null ? $"a category ({Variable.Examples})" : "compared with a value";
                throw formula.Outcome.Error(
                    $"the outcome must be a number, but {Label} is {found}. For two classes, use family = binomial.");
            }
        }
        else if (formula.Event is { } value)
        {
            Event = value.Text;
            _event = Variable.Levels is not null ? Variable.LevelOf(Event, value.Error)
                : Variable.NumberOf(Event) is var number && double.IsFinite(number) ? number
                : throw value.Error($"\"{Variable.Column.Name}\" is numeric, so it never equals \"{Event}\".");
        }
        else if (Variable.Levels is not null || eventLevel is not null)
        {
            int level = EventOf(eventLevel, isSurvival: formula.Time is not null);
            Event = Variable.Column.Levels![level];
            _event = Variable.Levels is null ? Variable.NumberOf(Event) : level;
        }

        Label += Event is null ? "" : $" = {Event}";
    }

    public Variable Variable { get; }

    public OutcomeKind Kind { get; }

    /// <summary>The display name, such as "status = dead".</summary>
    public string Label { get; }

    /// <summary>The value that counts as the event, or null if the outcome values are used unchanged.</summary>
    public string? Event { get; }

    /// <summary>The error message for a row that <see cref="Allows"/> rejects.</summary>
    public string Problem => Kind switch
    {
        OutcomeKind.Binary => $"{Label} has values other than 0 and 1. If it has two codes, such as 1 and 2, specify the event: "
            + $"write {Variable.Name} == 2 in the formula.{(_isSurvival ? Competing : "")}",
        OutcomeKind.Count => $"{Label} has negative or fractional values, so it is not a count. For a rate, use the count as "
            + "the outcome and add offset(log(time)).",
        _ => ModelFrame.Undefined(Variable),
    };

    /// <summary>A sentence for a survival model whose event is one of possibly several; otherwise empty.</summary>
    public string Censoring => Event is null || Variable.Column.Levels is { Count: 2 } ? ""
        : $" Rows with any other value of {Variable.Label} count as censored, even if that value is a competing event.";

    private string Competing => " With more codes, a competing event would then count as censored; for the cumulative incidence "
        + $"of each, use kind = kaplan-meier with factor({Variable.Name}).";

    public bool Allows(double value) => Kind == OutcomeKind.Binary ? value is 0 or 1
        : ModelFrame.IsUsable(value) && (Kind == OutcomeKind.Number || (value >= 0 && double.IsInteger(value)));

    public double[] Values(ISiteData data) => data.Cached((typeof(Response), Variable.Name, _event), () => Array.ConvertAll(
        Variable.Values(data).ToArray(), value => _event is null || !double.IsFinite(value) ? value : value == _event ? 1 : 0));

    private int EventOf(string? stated, bool isSurvival)
    {
        if (Variable.Column.Levels is not { Count: 2 } levels
            || (Variable.Levels is null && Variable.Node.Kind != NodeKind.Column))
        {
            throw Variable.Node.Error($"the outcome must be a column with two values, but {Label} is not"
                + (Variable.Column.Levels is null ? "." : $": it has {Variable.Examples}.")
                + $" To compare one value with all others, write {Variable.Column.Name} == \"value\".");
        }

        if (stated is not null)
        {
            return Variable.LevelOf(stated, problem => new AnalysisException(problem) { Setting = "event" });
        }

        return Variable.Reference is { } reference ? 1 - reference
            : Wording.AreYesNo(levels) ? (Wording.YesOrNo(levels[0]) == true ? 0 : 1)
            : !isSurvival && levels.All(level => double.IsNaN(Variable.NumberOf(level))) ? 1
            : throw Variable.Node.Error(
                $"{Label} has the values {Variable.Examples}. Specify which one is the event: write {Variable.Column.Name} == "
                + $"\"{levels[1]}\".");
    }
}
