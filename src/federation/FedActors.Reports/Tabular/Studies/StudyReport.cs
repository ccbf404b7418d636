namespace FedActors.Reports.Tabular.Studies;

/// <summary>The report of a run of analyses: one self-contained page, its tables as CSV, and the result's JSON.</summary>
internal static class StudyReport
{
    /// <summary>Writes the report, replacing any existing one.</summary>
    /// <returns>The full path of the page.</returns>
    /// <exception cref="IOException">The directory contains something other than a report, or is not writable.</exception>
    public static string Write(string directory, StudyResult result, StudyFacts facts) =>
        ReportWriter.Write(directory, Files(result, facts));

    /// <summary>The files of the report; the page is last.</summary>
    public static IReadOnlyList<(string Name, string Text)> Files(StudyResult result, StudyFacts facts)
    {
        ResultDocument page = StudyPage.Draw(result, facts);
        return
        [
            (ReportWriter.SummaryName, JsonSerializer.Serialize(result.WithoutTrees(), ResultJson.Default.StudyResult)),
            .. result.IsOfTraining ? [] : new[] { ResultCsv.File(result.Participants) },
            .. page.MethodTables.Select(table => ResultCsv.File(table.Key, table.Value)),
            .. ResultCsv.Files(result.Analyses),
            .. facts.Course is { RoundsCsv: { } rounds, TasksCsv: { } tasks }
                ? new[] { (ReportWriter.RoundsName, rounds), (ReportWriter.TasksName, tasks) } : [],
            (ReportWriter.PageName, page.ToString()),
        ];
    }
}
