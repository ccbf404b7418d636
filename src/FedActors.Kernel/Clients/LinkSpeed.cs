namespace FedActors.Core.Clients;

internal static class LinkSpeed
{
    /// <summary>Shorter transfers tell how long a request takes, and nothing of the link.</summary>
    public const long BytesMin = 1 << 16;

    /// <summary>Bytes a second; null where the transfer was too short to tell.</summary>
    public static double? Of(long bytes, TimeSpan took) =>
        bytes >= BytesMin && took > TimeSpan.Zero ? bytes / took.TotalSeconds : null;
}
