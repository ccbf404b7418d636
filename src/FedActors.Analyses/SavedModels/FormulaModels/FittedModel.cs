using FedActors.Analyses.StatisticalMethods.Cox;
using FedActors.Analyses.StatisticalMethods.Formulas;
using FedActors.Analyses.StatisticalMethods.Glm;
using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Analyses.SavedModels.FormulaModels;

/// <summary>A regression or Cox model that is ready to predict.</summary>
internal sealed class FittedModel
{
    public FittedModel(FittedNote note, string? run, IReadOnlyList<string> missingWords)
    {
        FittedCoefficients fitted = note.Result.Model!.Value.Deserialize(ResultJson.Default.FittedCoefficients)!;
        (Note, Coefficients) = (note, fitted.Coefficients);
        Design = new Design(
            FrameOf(note.Analysis, PreparedModel.StudyOf(note.Result.Model.Value, new Study(note.Columns, []))), fitted.Coding);
        if (Coefficients.Length != Design.Columns.Count || fitted.Coding.Centres.Length != Coefficients.Length)
        {
            throw new AnalysisException(
                $"the formula has {Design.Columns.Count} coefficients, but the model has {Coefficients.Length}.");
        }

        Family = Frame.Time is null ? GlmOptions.Read(new AnalysisSettings(note.Analysis.Settings)).Family : null;
        Cox = Family is null ? CoxModel.Read(note.Result.Model.Value) : null;
        var schema = new Schema
        {
            Columns =
                [.. Frame.Variables.Concat(Frame.Offsets).SelectMany(variable => variable.Inputs).Distinct().Select(InputOf)],
            Label = new SchemaLabel(Frame.Response.Variable.Column.Name) { Classes = Family == Family.Binomial ? Classes() : [] },
            MissingWords = missingWords,
            Derived = note.Derived,
        };
        Card = new ModelCard { RunId = run, Schema = schema, Privacy = note.Privacy };
    }

    public FittedNote Note { get; }

    public AnalysisResult Result => Note.Result;

    public Design Design { get; }

    public ModelFrame Frame => Design.Frame;

    /// <summary>The coefficients of the centred design columns.</summary>
    public double[] Coefficients { get; }

    /// <summary>The GLM family, or null for a Cox model.</summary>
    public Family? Family { get; }

    /// <summary>The Cox model, or null for a GLM.</summary>
    public CoxModel? Cox { get; }

    /// <summary>
    /// The model card. Its schema lists the columns that a prediction needs and the levels that occurred in the fit.
    /// </summary>
    public ModelCard Card { get; }

    public Schema Schema => Card.Schema!;

    /// <summary>A phrase that describes the predicted value.</summary>
    public string Meaning => Family is null ? "the log hazard ratio relative to a baseline row, which has every numeric "
        + "variable at its mean and every category at its reference level"
        : Family == Family.Binomial ? $"the probability of {Frame.OutcomeLabel}{(Frame.Response.Event is null ? " = 1" : "")}"
        : $"the mean of {Frame.OutcomeLabel}";

    /// <summary>The typical scale of the linear predictor, used to decide whether a change in a prediction is large.</summary>
    public double Scale =>
        Family == Family.Gaussian ? Math.Sqrt(Result.Statistics!["nullDeviance"] / Result.Statistics["rows"]) : 1;

    public static ModelFrame FrameOf(AnalysisSpec analysis, Study study)
    {
        var settings = new AnalysisSettings(analysis.Settings);
        return analysis.Kind == "glm" ? GlmOptions.Read(settings).FrameIn(study) : CoxMethod.FrameOf(settings, study);
    }

    /// <summary>Returns the schema column that describes how to parse a study column's cells.</summary>
    public static SchemaColumn ReadingOf(StudyColumn column, IReadOnlyList<string>? levels) => levels is null
        ? new(column.Name, column.IsDate ? ColumnKind.Date : ColumnKind.Number)
        {
            Unit = column.Unit, Slot = column.Slot, IsLocalTime = column.IsLocalTime,
        }
        : new(column.Name, Wording.AreYesNo(levels) ? ColumnKind.YesNo : ColumnKind.Category)
        {
            Categories = levels, OtherCategory = column.OtherLevel,
        };

    private SchemaColumn InputOf(StudyColumn column) => ReadingOf(column, Frame.Variables.Zip(Design.Coding.Levels)
        .Where(each => each.First.Column == column && each.First.Levels is not null)
        .Select(each => each.Second.Select(level => column.Levels![level]).ToArray()).FirstOrDefault() ?? column.Levels);

    private string[] Classes() => Frame.Response.Event is not { } name ? ["0", "1"]
        : Frame.Response.Variable.Column.Levels is { Count: 2 } levels && levels.Contains(name)
        ? [levels.First(level => level != name), name] : [$"not {name}", name];
}
