using FedActors.Analyses.Models;
using FedActors.Analyses.TreeFiles;

namespace FedActors.Cli.Studies;

/// <summary>Writes the output of an analysis run: the result as JSON, the fitted models and the report.</summary>
internal static class StudyFiles
{
    /// <param name="report">The report's directory, or null to use a subfolder of the output directory.</param>
    /// <param name="missingWords">The strings that denote missing values in the tables, which <c>predict</c> needs.</param>
    /// <returns>The paths of the files to show to the user.</returns>
    public static IReadOnlyList<string> Write(
        string directory, StudyResult result, StudyFacts facts, string? report = null, IReadOnlyList<string>? missingWords = null)
    {
        (string Name, byte[] Bytes)[] files =
        [
            ("result.json", Encoding.UTF8.GetBytes(StudyJson.ToObject(result).ToJsonString())),
            .. facts.Plan is { } plan ? FittedModelFile.All(plan, result, facts.Run, missingWords) : [],
            .. TreeModelFile.Of(result, missingWords) is { } trees ? [("model.safetensors", trees.ToBytes())] : ((string, byte[])[])[],
        ];
        Directory.CreateDirectory(directory);
        foreach ((string name, byte[] bytes) in files)
        {
            DurableFile.Replace(Path.Combine(directory, name), file => file.Write(bytes), isDurable: false);
        }

        report ??= Path.Combine(directory, "report");
        string page = Path.Combine(report, Path.GetFileName(StudyReport.Write(report, result, facts)));
        return [.. files.Select(file => Path.Combine(directory, file.Name)), page];
    }
}
