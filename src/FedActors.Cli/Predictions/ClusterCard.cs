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
            return ClusterModel.CompleteCard(known, told.RootElement, Say);
        }
        catch (ProblemException)
        {
            Say($"the seed nodes run an earlier release and do not provide the schema of run {place.RunId}; the model file "
                + "contains only the tensors.");
            return known;
        }
    }

    private static void Say(string sentence) => Console.Error.WriteLine(Screen.Printable($"fedactors: {sentence}"));
}
