namespace FedActors.Network.Client;

/// <summary>Names a lane in a request.</summary>
internal static class LaneQuery
{
    /// <param name="lane">See <see cref="NodeLinkOptions.Lane"/>.</param>
    public static string Add(string path, string? lane) => lane is null ? path
        : $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{WirePaths.RunQuery}={Uri.EscapeDataString(lane)}";
}
