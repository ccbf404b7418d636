namespace FedActors.Cli.Running;

/// <summary>What a run of analyses leaves in a directory.</summary>
internal static class StudyFiles
{
    /// <returns>The files that a person opens next.</returns>
    public static IReadOnlyList<string> Write(string directory, StudyResult result, StudyFacts facts)
    {
        string json = Path.Combine(Directory.CreateDirectory(directory).FullName, "result.json");
        File.WriteAllText(json, StudyJson.ToObject(result).ToJsonString());
        return [json, StudyReport.Write(Path.Combine(directory, "report"), result, facts)];
    }
}
