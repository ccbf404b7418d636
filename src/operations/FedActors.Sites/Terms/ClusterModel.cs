namespace FedActors.Sites.Terms;

/// <summary>Completes the card of a cluster's model. A seed node and its clients write the same file with it.</summary>
internal static class ClusterModel
{
    /// <param name="known">Has the run, the round, and whether the model is partial.</param>
    /// <param name="columns">The run's <see cref="RunColumns"/>, which a seed node of another release may have written.</param>
    /// <param name="warn">Is told if the file cannot have a schema.</param>
    public static ModelCard CompleteCard(ModelCard known, JsonElement columns, Action<string>? warn = null)
    {
        string source = $"the schema of run {known.RunId}";
        ModelCard read = ModelCard.ReadJson(columns.GetRawText(), source);
        Schema? schema = read.Schema;
        bool hasModel = columns.TryGetProperty("model", out JsonElement model) && model.ValueKind == JsonValueKind.Object;
        if (schema is null && !hasModel)
        {
            throw new MalformedInputException(source, "the seed node's answer describes neither columns nor a model.");
        }

        if (schema is { IsScaled: false } && !IsAgreed(schema))
        {
            warn?.Invoke($"each site in run {known.RunId} scales numeric columns using its own rows, so the model file cannot "
                + "record how features are computed. To use one scaling for all sites, add \"column-sums\" to "
                + "node.policy.metrics at each site.");
            schema = null;
        }

        if (columns.TryGetProperty("added", out JsonElement added))
        {
            IReadOnlyList<AddedWord> words = added.Deserialize(AgreementJson.Default.IReadOnlyListAddedWord)!;
            schema = schema?.Remove([.. words.Where(word => word.Round > known.Round)]);
        }

        string? FindText(string name) => columns.TryGetProperty(name, out JsonElement text) ? text.GetString() : null;
        return known with
        {
            Architecture = read.Architecture, Schema = schema, Code = FindText("code"), Settings = FindText("settings"),
            Split = FindText("split") is { } split ? new SplitRecord(split) : null, Privacy = FindText("privacy"),
        };
    }

    /// <summary>
    /// Whether the column scales were computed from the sites' pooled sums. Even then, a column that is almost always 0 keeps
    /// the default mean of 0 and standard deviation of 1.
    /// </summary>
    private static bool IsAgreed(Schema schema) =>
        schema.Columns.All(column => column.HasCategories || column.Limit is not null || VectorScale.IsUnited(column))
        && schema.Columns.Any(column => column is { HasCategories: false } and not { Mean: 0, Deviation: 1 });
}
