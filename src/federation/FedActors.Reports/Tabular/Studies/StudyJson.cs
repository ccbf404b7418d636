using System.Text.Json.Nodes;

namespace FedActors.Reports.Tabular.Studies;

/// <summary>A study's result in the <c>--json</c> format of <c>run</c>, <c>simulate</c> and <c>results</c>.</summary>
internal static class StudyJson
{
    /// <summary>
    /// Converts the result. The <c>analysis</c> property repeats the first analysis that has terms, or the first analysis if
    /// none has.
    /// </summary>
    public static JsonObject ToObject(StudyResult result, StudyCourse? course = null)
    {
        static JsonNode? Of(AnalysisResult analysis) =>
            JsonSerializer.SerializeToNode(analysis, ResultJson.Default.AnalysisResult);
        (TreeSummary? trees, result) = (TreeSummary.Of(result), result.WithoutTrees());
        var json = new JsonObject
        {
            ["analysis"] = Of(result.Analyses.FirstOrDefault(analysis => analysis.Terms is { Count: > 0 }) ?? result.Analyses[0]),
            ["analyses"] = new JsonArray([.. result.Analyses.Select(Of)]),
            ["participants"] = JsonSerializer.SerializeToNode(result.Participants, ResultJson.Default.Participants),
            ["study"] = JsonSerializer.SerializeToNode(result.Study, ResultJson.Default.Study),
        };
        json["basis"] = JsonSerializer.SerializeToNode(StudyBasis.Read(result), ReportJson.Default.ModelBasis);
        if (trees is not null)
        {
            AddTo(json, trees);
        }
        else if (result.Analyses is [{ Summary: { } scores }])
        {
            json["summary"] = JsonSerializer.SerializeToNode(scores, ReportJson.Default.ModelSummary);
        }

        if (result.Attendance is { } attendance)
        {
            json["attendance"] = JsonSerializer.SerializeToNode(attendance, ResultJson.Default.StudyAttendance);
        }

        if (course is not null)
        {
            json["participation"] =
                JsonSerializer.SerializeToNode(course.Participation, ReportJson.Default.IReadOnlyListSiteShare);
            json["time"] = JsonSerializer.SerializeToNode(course.Time, ReportJson.Default.TimeSpent!);
        }

        return json;
    }

    /// <summary>Adds the summary properties that are common to all trained models.</summary>
    private static void AddTo(JsonObject json, TreeSummary trees)
    {
        ModelMetrics? metrics = trees.Metrics;
        (json["modelDigest"], json["accuracy"], json["loss"]) = ($"{trees.Model}", metrics?.Accuracy, metrics?.Loss);
        (string Name, JsonNode? Value)[] optional =
        [
            ("partial", JsonSerializer.SerializeToNode(trees.Training.Partial, ResultJson.Default.PartialTrees)),
            ("summary", JsonSerializer.SerializeToNode(trees.Training.Summary, ReportJson.Default.ModelSummary)),
            ("measuredOn", metrics is null ? null : "test"),
            ("metrics", JsonSerializer.SerializeToNode(metrics, ReportJson.Default.ModelMetrics)),
            ("best", JsonSerializer.SerializeToNode(trees.Best, ReportJson.Default.BestRound)),
            ("validation", trees.Validation is [] ? null
                : JsonSerializer.SerializeToNode(trees.Validation, ResultJson.Default.IReadOnlyListValidationResult)),
        ];
        foreach ((string name, JsonNode? value) in optional.Where(each => each.Value is not null))
        {
            json[name] = value;
        }
    }
}
