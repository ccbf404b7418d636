namespace FedActors.Cli.Predictions;

/// <summary>Formats the explanations of <c>predict --explain</c> as CSV cells and as JSON.</summary>
internal static class ExplanationOutput
{
    /// <summary>Returns the headers of the reason columns, followed by the headers of the contribution columns.</summary>
    public static IEnumerable<string> Headers(ExplanationNames names) => names.Outcomes.Select(outcome => $"reasons({outcome})").Concat(
        names.Classes.Count <= 1 ? names.Columns.Select(column => $"SHAP({column})").Append("bias")
        : names.Classes.SelectMany(name => names.Columns.Select(column => $"SHAP({name}: {column})").Append($"bias({name})")));

    /// <summary>Formats reasons, for example as <c>debt = 0.62 (+0.816); income is missing (+0.31)</c>.</summary>
    public static string Text(IEnumerable<Reason> reasons) => string.Join("; ", reasons.Select(reason =>
        $"{reason.Column} {(reason.Value is null ? "is missing" : $"= {reason.Value}")} "
        + $"(+{(reason.Contribution >= 100 ? $"{reason.Contribution:0}" : $"{reason.Contribution:G3}")})"));

    public static void Write(Utf8JsonWriter json, ExplanationNames names, Explanation explanation)
    {
        json.WriteStartObject("reasons");
        foreach ((string outcome, Reason[] reasons) in names.Outcomes.Zip(explanation.Reasons))
        {
            json.WriteStartArray(outcome);
            Array.ForEach(reasons, reason => Write(json, reason));
            json.WriteEndArray();
        }

        json.WriteEndObject();
        json.WriteStartArray("shap");
        foreach ((int margin, double[] contributions) in explanation.Contributions.Index())
        {
            Write(json, names.Classes.ElementAtOrDefault(margin), names.Columns, contributions);
        }

        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, Reason reason)
    {
        json.WriteStartObject();
        json.WriteString("column", reason.Column);
        json.WriteString("value", reason.Value);
        json.WriteNumber("contribution", (float)reason.Contribution);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, string? className, IReadOnlyList<string> columns, double[] contributions)
    {
        json.WriteStartObject();
        json.WriteString("class", className);
        json.WriteNumber("bias", (float)contributions[^1]);
        json.WriteStartObject("contributions");
        foreach ((string column, double contribution) in columns.Zip(contributions))
        {
            json.WriteNumber(column, (float)contribution);
        }

        json.WriteEndObject();
        json.WriteEndObject();
    }
}
