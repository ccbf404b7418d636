namespace FedActors.Network.Client;

/// <summary>Adds the lane parameter, which selects the run queue or a concurrent run, to a request's query string.</summary>
internal static class LaneQuery
{
    /// <param name="lane">See <see cref="NodeLinkOptions.Lane"/>.</param>
    public static string Add(string path, string? lane) => lane is null ? path
        : $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{WirePaths.RunQuery}={Uri.EscapeDataString(lane)}";
}
