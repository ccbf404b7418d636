using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.FormulaModels;

namespace FedActors.Runs.Tabular;

/// <summary>Writes the output of an analysis or tree run: the result as JSON, the models and the report.</summary>
internal static class StudyFiles
{
    /// <param name="report">The report's directory, or null to use a subfolder of the output directory.</param>
    /// <returns>The paths of the files to show to the user.</returns>
    public static IReadOnlyList<string> Write(string directory, StudyResult result, StudyFacts facts, string? report = null)
    {
        using var files = new ResultFiles();
        string[] saved = Add(files, directory, result, facts);

        // A run in this process cannot be fetched again, so a report that fails must not cost its models.
        files.Commit();
        report ??= Path.Combine(directory, "report");
        return [.. saved, Path.Combine(report, Path.GetFileName(StudyReport.Write(report, result, facts)))];
    }

    /// <summary>Builds the result and then the models, without the report.</summary>
    /// <returns>Their paths.</returns>
    public static string[] Add(ResultFiles files, string directory, StudyResult result, StudyFacts facts)
    {
        List<(string Name, byte[] Bytes)> models = [];
        if (facts.Plan is { } plan)
        {
            models.AddRange(FittedModelFile.All(plan, result, facts.Run));
        }

        if (StudyModels.Find(result) is { } trees)
        {
            models.Add((SavedModel.FileName, trees.ToBytes()));
        }

        string json = AddResult(files, directory, result);
        models.ForEach(model => files.Add(Path.Combine(directory, model.Name), model.Bytes));
        return [json, .. models.Select(model => Path.Combine(directory, model.Name))];
    }

    /// <returns>The path of the JSON file.</returns>
    public static string AddResult(ResultFiles files, string directory, StudyResult result)
    {
        string file = Path.Combine(directory, "result.json");
        files.CreateFolder(directory);
        files.Add(file, StudyJson.ToObject(result).ToJsonString());
        return file;
    }

    /// <summary>Writes the run's trees, or the one model that it has fitted.</summary>
    public static ModelPlace WriteModel(string file, StoredStudy study)
    {
        if (StudyModels.Find(study.Result) is { } trees)
        {
            ResultFiles.Write(file, trees.ToBytes());
            return new ModelPlace(study.Facts.Run, 0, $"{trees.Digest}", "") { Partial = study.Facts.Partial };
        }

        FittedModel fitted = RequireOneModel(study);
        ResultFiles.Write(file, FittedModelFile.Write(fitted));
        return new ModelPlace(study.Facts.Run, 0, $"{ModelFile.Digest(FittedModelFile.TensorOf(fitted))}", "");
    }

    /// <exception cref="UsageException">The run has fitted no model, or several.</exception>
    public static FittedModel RequireOneModel(StoredStudy study)
    {
        string run = study.Facts.Run;
        return FittedModelFile.Models(study.Facts.Plan ?? new StudyPlan([]), study.Result, run) switch
        {
            [var only] => only,
            [] => throw new UsageException(
                $"run {run} did not fit a model; {CommandText.Of("results", "--run", run)} shows its result."),
            var several => throw new UsageException($"run {run} fitted {several.Count} models. Save them all with "
                + $"{CommandText.Of("results", "--run", run, "--to", "DIR")}, then export one with --model FILE."),
        };
    }
}
