namespace FedActors.Cli.Predictions;

/// <summary>What the seeds of a cluster know of a model beside its tensors.</summary>
internal static class ClusterCard
{
    /// <summary>Asks for it; where nobody knows what the columns mean, stderr says why.</summary>
    public static async Task<ModelCard> OfAsync(SeedClient client, ModelPlace place)
    {
        var known = new ModelCard { RunId = place.RunId, Round = place.Round };
        try
        {
            using JsonDocument told = await client.SchemaAsync(place.RunId, AdminJson.Default.JsonDocument);
            ModelCard card = ModelCard.ReadJson(told.RootElement.GetRawText(), $"the schema of run {place.RunId}");
            if (card.Schema is { IsScaled: false } schema && !IsAgreed(schema))
            {
                Say($"each site of run {place.RunId} scales numbers by its own rows, so that no file can say what the model's features are. Let the sites tell column-sums (node.policy.metrics).");
                card = card with { Schema = null };
            }

            return known with { Architecture = card.Architecture, Schema = card.Schema };
        }
        catch (ProblemException)
        {
            Say($"the seeds are of an earlier release and do not say what the columns of run {place.RunId} mean; the file has its tensors only.");
            return known;
        }
    }

    /// <summary>
    /// Whether the sites' sums gave the scales. A column that is 0 in all rows, or in all but a few, has mean 0 and deviation 1
    /// even then.
    /// </summary>
    private static bool IsAgreed(Schema schema) => schema.Columns.All(column => column.HasCategories || column.Limit is not null)
        && schema.Columns.Any(column => column is { HasCategories: false } and not { Mean: 0, Deviation: 1 });

    private static void Say(string sentence) => Console.Error.WriteLine(Screen.Printable($"fedactors: {sentence}"));
}
