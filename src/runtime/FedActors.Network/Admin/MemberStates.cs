namespace FedActors.Network.Admin;

/// <summary>The values of <see cref="MemberRow.State"/>. The API has released them as text, and two of them have a reason.</summary>
internal static class MemberStates
{
    public const string Away = "away";

    /// <summary>The node has no connection, but the seed node has just stood still.</summary>
    public const string Reconnecting = "reconnecting";

    /// <summary>The node is connected, but is not heard.</summary>
    public const string Silent = "suspected";

    /// <summary>The node is not in the run.</summary>
    public const string Connected = "connected";

    /// <summary>The node is refused, because it speaks an earlier protocol version.</summary>
    public const string Outdated = "outdated: upgrade its node";

    public const string Idle = "idle", Working = "working";

    private const string NotSelectedPrefix = "not selected: ";

    public static string NotSelected(string reason) => NotSelectedPrefix + reason;

    /// <summary>For a region, which can join only one run.</summary>
    public static string Busy(string run) => $"busy: in {run}, and limited to one run at a time";

    public static bool IsNotSelected(string state) => state.StartsWith(NotSelectedPrefix, StringComparison.Ordinal);

    /// <summary>Returns a state in the words of the screens.</summary>
    public static string Describe(string state) => state == Silent ? "silent" : state;

    public static bool IsMissing(string state) => state is Away or Silent or Outdated;
}
