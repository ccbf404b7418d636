using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.SavedModels.FormulaModels;

/// <summary>
/// Reads and writes fitted models as safetensors files. The tensor holds the estimates as float32 for other tools; predictions
/// use the float64 values in the metadata.
/// </summary>
internal static class FittedModelFile
{
    public const string Note = "fedactors.analysis";

    /// <summary>
    /// Returns one file for each model of a study: <c>model.safetensors</c>, or <c>model-NAME.safetensors</c> if there are
    /// several models.
    /// </summary>
    public static IReadOnlyList<(string FileName, byte[] Bytes)> All(StudyPlan plan, StudyResult result, string? run = null)
    {
        IReadOnlyList<FittedModel> models = Models(plan, result, run);
        return [.. models.Select(model => (models.Count == 1 ? "model.safetensors" : $"model-{model.Note.Analysis.Name}.safetensors", Write(model)))];
    }

    /// <summary>The fitted models of a study, in the order of its analyses.</summary>
    public static IReadOnlyList<FittedModel> Models(StudyPlan plan, StudyResult result, string? run) =>
    [
        .. plan.Analyses.Zip(result.Analyses)
            .Where(each => each is { First.Kind: "glm" or "cox", Second: { Model: not null, Terms.Count: > 0 } })
            .Select(fit => new FittedModel(NoteOf(fit.First, result.Study, fit.Second), run, result.Study.MissingWords ?? [])),
    ];

    /// <summary>Reads the fitted model from a file, or returns null if the file holds another kind of model.</summary>
    /// <exception cref="MalformedInputException">The file is damaged.</exception>
    public static FittedModel? Open(string path)
    {
        using FileStream file = DurableFile.OpenRead(path);
        return Read(file, path);
    }

    /// <inheritdoc cref="Open"/>
    public static FittedModel? Read(Stream file, string path)
    {
        IReadOnlyDictionary<string, string> notes = SafetensorsReader.ReadNotes(file, path);
        if (!notes.TryGetValue(Note, out string? json))
        {
            return null;
        }

        var card = ModelCard.Read(notes, path);
        try
        {
            return new FittedModel(
                JsonSerializer.Deserialize(json, ResultJson.Default.FittedNote)!, card.RunId, card.Schema?.MissingWords ?? []);
        }
        catch (Exception error)
            when (error is JsonException or AnalysisException or ArgumentException or InvalidOperationException
            or IndexOutOfRangeException or NullReferenceException)
        {
            throw new MalformedInputException(
                path, $"its metadata entry {Note} is damaged or was written by a newer release: {error.Message} Write the file "
                    + "again from the run's result.");
        }
    }

    public static ModelVector TensorOf(FittedModel model) => new(
        ModelShape.Flat(model.Result.Terms!.Count, "coefficients"),
        [.. model.Result.Terms.Select(term => (float)(term.Estimate ?? 0))]);

    public static Dictionary<string, string> NotesOf(FittedModel model) =>
        new(model.Card.ToNotes()) { [Note] = JsonSerializer.Serialize(model.Note, ResultJson.Default.FittedNote) };

    public static byte[] Write(FittedModel model) => SafetensorsWriter.ToArray(TensorOf(model), NotesOf(model));

    private static FittedNote NoteOf(AnalysisSpec analysis, Study study, AnalysisResult result)
    {
        ModelFrame frame = FittedModel.FrameOf(analysis, study);
        HashSet<StudyColumn> used = [
            .. frame.Variables.Select(variable => variable.Column),
            .. frame.Formula.LeftColumns.Concat(frame.Formula.Right.Columns).Select(column => study.Column(column.Text))];

        // A numeric column may have levels only because another analysis treats it as a category. Omit such levels, so that
        // this model accepts any number in the column.
        bool NeedsLevels(StudyColumn column) => (column == frame.Response.Variable.Column && frame.Response.Event is not null)
            || frame.Strata.Contains(column)
            || frame.Variables.Any(variable => variable.Column == column && variable.Levels is not null);
        IEnumerable<StudyColumn> columns = study.Columns.Where(used.Contains)
            .Select(column => column.HoldsNumbers && !NeedsLevels(column) ? column with { Levels = null, HoldsNumbers = false }
                : column);
        return new FittedNote(
            analysis, [.. columns], result with { Validation = null, Tables = null })
        {
            Derived = study.Derived, Privacy = study.DescribePrivacy(),
        };
    }
}
