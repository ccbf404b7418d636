using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Contests;
using FedActors.Analyses.Fitters.Contests.States;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Blended;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Analyses.SiteModels;

/// <summary>The model that a site could have had without the federation.</summary>
/// <param name="Rows">The rows that it has learnt from.</param>
/// <param name="Classes">The global model's index of each of its classes; empty for a number.</param>
/// <param name="Validated">The rows that a fold has held out; empty if there are too few for folds.</param>
/// <param name="OutOfFold">Their centred margins, each from the model that has not seen the row.</param>
internal sealed record OwnFit(AutoModelFile File, int[] Rows, int[] Classes, int[] Validated, double[] OutOfFold)
{
    /// <summary>The centred margins of <see cref="Validated"/> from the final model.</summary>
    public required double[] InSample { get; init; }

    /// <summary>
    /// What the model has learnt for each of <see cref="Rows"/>: a capped number, or a position in its classes.
    /// </summary>
    public required double[] Labels { get; init; }

    public required bool IsSampled { get; init; }
}

/// <summary>Holds the contest of <c>model.kind = auto</c> on one site's rows, with the global model's columns and link.</summary>
/// <param name="growsTrees">False for a linear global model, so that the combination stays additive.</param>
/// <param name="heapBytes">See <see cref="SiteModelBuilder.HeapBytes"/>.</param>
internal sealed class OwnContest(ModelRows rows, RowSplit split, bool growsTrees, long heapBytes = long.MaxValue)
{
    private const int PeopleMin = 20, PeopleOfClassMin = 3;

    // In the budget, a text counts as this many columns.
    private const int TextColumns = 20;

    private readonly TableModel _global = rows.Model;
    private readonly SchemaLabel _label = rows.Model.Schema.Label;

    /// <exception cref="AnalysisException">The rows allow no model.</exception>
    public OwnFit Fit(CancellationToken cancellation)
    {
        (int[] sample, int foldsMax) = ApplyBudget();
        int[] classes = ChooseClasses(sample);
        int[] used = classes is [] ? sample : Array.FindAll(sample, row => classes.Contains((int)rows.Outcomes[row]));
        (ContestProblem problem, SiteData data) = (CreateProblem(classes, foldsMax), CreateData(used, classes));
        (ContestState.Decided end, Func<int, PlannedModel> assembleFold) = LocalContest.Run(problem, data, cancellation);
        var file = new AutoModelFile(problem.PlanOf(end.Setup), problem.Load(end.Model, ContestJson.Default.PlannedModel), []);

        (List<int> validated, List<double> margins) = ([], []);
        ContestRows folds = problem.RowsOf(problem.AskWithPlan(end.Stage, end.Setup), data);
        foreach (int fold in end.Setup.Folds.Select(each => each.Fold))
        {
            int[] held = [.. folds.SelectValidation(fold).Select(row => used[row]).Except(validated)];
            margins.AddRange(ComputeMargins(file with { Model = assembleFold(fold) }, held));
            validated.AddRange(held);
        }

        var centre = MarginMap.Centre(file.Plan.Label.Outputs, [.. Enumerable.Range(0, classes.Length)]);
        return new(file, used, classes, [.. validated], centre.Apply([.. margins]))
        {
            InSample = validated is [] ? [] : centre.Apply(ComputeMargins(file, [.. validated])),
            Labels = folds.Labels,
            IsSampled = sample.Length < split.Training.Length,
        };
    }

    private double[] ComputeMargins(AutoModelFile file, int[] chosen) =>
        PlannedModels.Load(file, _global.Schema).ComputeMargins(rows.Select(chosen));

    private (int[] Sample, int FoldsMax) ApplyBudget()
    {
        int columns = _global.Schema.Columns.Count + (TextColumns * _global.Features.WrittenColumns.Length);
        int outputs = _label.Classes.Count > 2 ? _label.Classes.Count : 1;
        var budget = new OwnBudget(split.Training.Length, Math.Max(1, columns) * outputs, growsTrees) { HeapBytes = heapBytes };
        int[] drawn = [.. split.Training.OrderBy(row => ContentHash.Mix((ulong)row)).Take(budget.RowsMax)];
        (int count, int folds) = budget.Allot(drawn is [] ? 0 : CaseCount.Count(rows, split, drawn).EffectivePeople);
        return ([.. drawn.Take(count).Order()], folds);
    }

    private int[] ChooseClasses(int[] sample)
    {
        if (split.CountPeople(sample) is < PeopleMin and var people)
        {
            throw new AnalysisException(
                $"this site has too few training rows ({people} of the {PeopleMin} {split.People.Unit} needed)");
        }

        if (sample.All(row => rows.Outcomes[row] == rows.Outcomes[sample[0]]))
        {
            throw new AnalysisException($"this site's training rows all have one {(_label.IsClass ? "class" : "value")}");
        }

        if (!_label.IsClass)
        {
            return [];
        }

        int[] classes = [.. sample.GroupBy(row => (int)rows.Outcomes[row])
            .Where(same => split.CountPeople(same) >= PeopleOfClassMin).Select(same => same.Key).Order()];
        return classes.Length > 1 ? classes : throw new AnalysisException(
            $"this site has too few training rows of a second class (it needs {PeopleOfClassMin} {split.People.Unit})");
    }

    private ContestProblem CreateProblem(int[] classes, int foldsMax)
    {
        StudyColumn[] columns =
        [
            new(_label.Name, _label.IsClass ? Array.ConvertAll(classes, at => _label.Classes[at]) : null),
            .. _global.Schema.Columns.Select(TreeModelFile.ColumnOf),
            .. _global.Features.WrittenColumns.Select(name => new StudyColumn(name) { IsText = true }),
        ];
        var options = new AutoOptions(_label.Name, IsRegression: !_label.IsClass)
        {
            Candidates = growsTrees ? [AutoOptions.Linear, AutoOptions.Trees] : [AutoOptions.Linear],
            FoldsMax = foldsMax,
            LabelKind = _global.Link.Kind switch
            {
                MarginKind.Logits => LabelKind.Class,
                MarginKind.Logarithm => LabelKind.Count,
                _ => LabelKind.Number,
            },
        };
        var study = new Study(columns, Sites: [""]) { SharesHoldOut = true, ProtectsEdges = true, IsCheapContest = true };
        return new ContestProblem(options, study);
    }

    private SiteData CreateData(int[] used, int[] classes)
    {
        InputBlock block = rows.Select(used);
        Dictionary<string, string[]> texts = _global.Features.WrittenColumns.Index()
            .ToDictionary(column => column.Item, column => block.Written.Select(cells => cells[column.Index]).ToArray());
        Dictionary<string, double[]> columns = _global.Schema.Columns.Select((column, at) => (column.Name, block.CopyColumn(at)))
            .Concat(texts.Select(text => (text.Key, FreeText.NumberKeys(text.Value)))).ToDictionary();
        columns[_label.Name] = rows.CodeOutcomes(used, classes);
        columns[Study.GroupColumn] = [.. split.NumberPeople(used)];
        return new SiteData(used.Length, columns)
        {
            Texts = texts, Permissions = SitePermissions.TestScores | SitePermissions.UnmaskedHistograms,
            Times = split.Times is { } times ? Array.ConvertAll(used, row => times[row]) : null,
        };
    }
}
