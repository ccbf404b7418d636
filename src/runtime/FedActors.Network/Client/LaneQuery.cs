namespace FedActors.Network.Client;

/// <summary>Adds the query parameter that directs a request to the run queue or to a concurrent run.</summary>
internal static class LaneQuery
{
    /// <param name="lane">See <see cref="NodeLinkOptions.Lane"/>.</param>
    public static string Add(string path, string? lane) => lane is null ? path
        : $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{WirePaths.RunQuery}={Uri.EscapeDataString(lane)}";
}
