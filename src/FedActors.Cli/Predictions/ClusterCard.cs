namespace FedActors.Cli.Predictions;

/// <summary>Fetches a model's card (architecture and schema) from a cluster.</summary>
internal static class ClusterCard
{
    /// <summary>Fetches the card. If no schema is available, prints the reason on standard error.</summary>
    public static async Task<ModelCard> OfAsync(SeedClient client, ModelPlace place)
    {
        var known = new ModelCard { RunId = place.RunId, Round = place.Round, Partial = place.Partial };
        try
        {
            using JsonDocument told = await client.SchemaAsync(place.RunId, AdminJson.Default.JsonDocument);
            ModelCard card = ModelCard.ReadJson(told.RootElement.GetRawText(), $"the schema of run {place.RunId}");
            if (card.Schema is { IsScaled: false } schema && !IsAgreed(schema))
            {
                Say($"each site in run {place.RunId} scales numeric columns using its own rows, so the model file cannot record "
                    + "how features are computed. To use one scaling for all sites, add \"column-sums\" to node.policy.metrics "
                    + "at each site.");
                card = card with { Schema = null };
            }

            if (told.RootElement.TryGetProperty("added", out JsonElement added))
            {
                IReadOnlyList<AddedWord> words = added.Deserialize(AgreementJson.Default.IReadOnlyListAddedWord)!;
                card = card with { Schema = card.Schema?.Remove([.. words.Where(word => word.Round > place.Round)]) };
            }

            string? code = told.RootElement.TryGetProperty("code", out JsonElement digest) ? $"{digest}" : null;
            return known with { Architecture = card.Architecture, Schema = card.Schema, Code = code };
        }
        catch (ProblemException)
        {
            Say($"the seed nodes run an earlier release and do not provide the schema of run {place.RunId}; the model file "
                + "contains only the tensors.");
            return known;
        }
    }

    /// <summary>
    /// Whether the column scales were computed from the sites' pooled sums. Even then, a column that is almost always 0 keeps
    /// the default mean of 0 and standard deviation of 1.
    /// </summary>
    private static bool IsAgreed(Schema schema) => schema.Columns.All(column => column.HasCategories || column.Limit is not null)
        && schema.Columns.Any(column => column is { HasCategories: false } and not { Mean: 0, Deviation: 1 });

    private static void Say(string sentence) => Console.Error.WriteLine(Screen.Printable($"fedactors: {sentence}"));
}
