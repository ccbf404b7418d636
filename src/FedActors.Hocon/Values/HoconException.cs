namespace FedActors.Hocon.Values;

/// <summary>An operator's mistake in a configuration: says where it is, what was found, what is allowed, and the fix.</summary>
internal sealed class HoconException : Exception
{
    /// <summary>Builds the error; its message is <c>origin: path: problem</c>, without the path where that is empty.</summary>
    public HoconException(HoconOrigin origin, string path, string problem)
        : base(path.Length == 0 ? $"{origin}: {problem}" : $"{origin}: {path}: {problem}")
    {
        Origin = origin;
        Path = path;
        Problem = problem;
    }

    public HoconOrigin Origin { get; }

    /// <summary>The full path of the setting, or an empty text at the root.</summary>
    public string Path { get; }

    internal string Problem { get; }
}
