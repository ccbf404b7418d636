namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>A formula applied to a study's columns.</summary>
internal sealed class ModelFrame
{
    /// <exception cref="AnalysisException">The formula does not match the columns.</exception>
    public ModelFrame(Formula formula, Study study, OutcomeKind kind, string? eventLevel = null)
    {
        (Formula, Study, Response) = (formula, study, new Response(formula, study, kind, eventLevel));
        Time = formula.Time is null ? null : NumberOf(formula.Time, "a time");
        Start = formula.Start is null ? null : NumberOf(formula.Start, "a time");
        Offsets = [.. formula.Offsets.Select(offset => NumberOf(offset, "an offset"))];
        Strata = [.. formula.Strata.Select(column => study.Column(column.Resolve(study).Text)).Distinct()];
        string[] left = [.. formula.LeftColumns.Select(column => column.Resolve(study).Text)];
        IEnumerable<string> others = study.Columns.Except(Strata)
            .Where(column => !column.IsAuxiliary && column != study.Find(Study.SiteColumn)).Select(column => column.Name)
            .Except(left);
        var terms = new TermList(formula.Right.Resolve(study), [.. others], Time is not null);
        List<Expression> nodes = [.. terms.Terms.SelectMany(term => term).Distinct()];
        string[] outcomes =
            [.. new[] { Time, Response.Variable }.Where(each => each?.Inputs.Count == 1).Select(each => each!.Inputs[0].Name)];
        if (nodes.Find(node => node.Columns.Any(column => outcomes.Contains(column.Text))) is { } repeated)
        {
            throw repeated.Error($"{repeated} uses the outcome as a term. Remove it from the right-hand side of ~.");
        }

        Variables = [.. nodes.Select(node => new Variable(node, study))];
        Terms = [.. terms.Terms.Select(term => Array.ConvertAll(term, nodes.IndexOf))];
        HasIntercept = terms.HasIntercept;
    }

    public Formula Formula { get; }

    public Study Study { get; }

    public Response Response { get; }

    /// <summary>The follow-up time; null unless this is a survival model.</summary>
    public Variable? Time { get; }

    /// <inheritdoc cref="Formula.Start"/>
    public Variable? Start { get; }

    public IReadOnlyList<Variable> Variables { get; }

    /// <summary>The variables of both sides of the formula.</summary>
    public IEnumerable<Variable> AllVariables =>
        Variables.Concat(Offsets).Concat(new[] { Start, Time, Response.Variable }.OfType<Variable>());

    /// <summary>For each term, the indices of the variables that it contains.</summary>
    public IReadOnlyList<int[]> Terms { get; }

    /// <summary>
    /// Whether the model has an intercept. True for a survival model, whose baseline hazard acts as the intercept.
    /// </summary>
    public bool HasIntercept { get; }

    public IReadOnlyList<Variable> Offsets { get; }

    public IReadOnlyList<StudyColumn> Strata { get; }

    public string OutcomeLabel => Response.Label;

    /// <summary>
    /// Whether a value is small enough that sums of products of such values cannot overflow a field of the answer.
    /// </summary>
    public static bool IsUsable(double value) => Math.Abs(value) < 1e30;

    public static string Undefined(Variable variable) => $"{variable.Name} cannot be computed for every row: "
        + $"{Grammar.Requirement(variable.Node)}. Change the term, or correct or exclude those rows.";

    public double[] Outcome(ISiteData data) => Response.Values(data);

    public double[] Times(ISiteData data) => data.Cached((typeof(ModelFrame), Time!.Name), () => Time.Values(data).ToArray());

    /// <summary>The sum of the offsets; null if there are none.</summary>
    public double[]? Offset(ISiteData data) => Offsets.Count == 0 ? null : data.Cached((nameof(Offset), Formula.Text), () =>
    {
        var sum = new double[data.Rows];
        foreach (Variable offset in Offsets)
        {
            System.Numerics.Tensors.TensorPrimitives.Add(sum, offset.Values(data), sum);
        }

        return sum;
    });

    private Variable NumberOf(Expression node, string role) =>
        new Variable(node, Study) is var variable && variable.Levels is null ? variable
        : throw node.Error($"{role} must be a number, but {variable.Name} is a category ({variable.Examples}).");
}
