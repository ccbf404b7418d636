namespace FedActors.Network.Wire;

/// <summary>The one protocol version that this program speaks, and the refusals for programs that speak another.</summary>
internal static class ProtocolVersion
{
    /// <summary>Raise it whenever a node of the last release would misread a message, or would protect less than it must.</summary>
    public const int Current = 10;

    /// <summary>
    /// The WebSocket sub-protocol for sessions. It changes only if the format of the <c>open</c> message changes incompatibly.
    /// </summary>
    public const string SubProtocol = "fedactors.v1";

    private const int RetryAfterMilliseconds = 5000;

    /// <summary>Returns the refusal that names the program to upgrade, or null if both speak the same version.</summary>
    /// <param name="node">The node's version; 0 if it states none.</param>
    /// <param name="seed">The seed node's version; 0 if it states none.</param>
    public static Refusal? Compare(int node, int seed)
    {
        if (node == seed)
        {
            return null;
        }

        string detail = node < seed
            ? $"the node runs an earlier release than the seed node, which speaks protocol version {seed}. Upgrade the node; "
                + "until then it takes part in no run."
            : $"the seed node runs an earlier release than the node, which speaks protocol version {node}. Upgrade the seed "
                + "nodes; until then the node takes part in no run.";

        // Seed nodes are upgraded one at a time, so another one may admit the node.
        return new Refusal(Reasons.UnsupportedVersion, detail, Retryable: true, RetryAfterMilliseconds: RetryAfterMilliseconds);
    }

    /// <summary>The same check for a command or a program with an operator's kit, which cannot wait for an upgrade.</summary>
    /// <param name="seed">The seed node's version; null if it states none.</param>
    /// <exception cref="MalformedInputException">The seed node speaks another version.</exception>
    public static void RequireSame(string seedName, string software, int? seed)
    {
        if (seed == Current)
        {
            return;
        }

        (string release, string outdated) = seed > Current ? ("a later", "this program") : ("an earlier", "the seed nodes");
        throw new MalformedInputException($"seed node {seedName}",
            $"it runs {release} release ({software}) than this program, which speaks protocol version {Current}. "
            + $"Upgrade {outdated}.");
    }

    /// <summary>Reads a version from a header or a query parameter. Returns 0 if none is stated.</summary>
    public static int Parse(string? stated) =>
        int.TryParse(stated, NumberStyles.None, CultureInfo.InvariantCulture, out int version) ? version : 0;
}
