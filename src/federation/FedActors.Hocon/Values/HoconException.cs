namespace FedActors.Hocon.Values;

/// <summary>An error in a configuration. The message gives the location, what was found, what is allowed, and the fix.</summary>
internal sealed class HoconException : Exception
{
    /// <summary>Creates the error. Its message is <c>origin: path: problem</c>, without the path if that is empty.</summary>
    public HoconException(HoconOrigin origin, string path, string problem)
        : base(path.Length == 0 ? $"{origin}: {problem}" : $"{origin}: {path}: {problem}")
    {
        Origin = origin;
        Path = path;
        Problem = problem;
        All = [this];
    }

    /// <summary>Combines errors, one on each line of the message. The other properties are those of the first.</summary>
    public HoconException(IReadOnlyList<HoconException> errors)
        : base(string.Join('\n', errors.Select(error => error.Message))) =>
        (Origin, Path, Problem, All) = (errors[0].Origin, errors[0].Path, errors[0].Problem, errors);

    public IReadOnlyList<HoconException> All { get; }

    /// <summary>Whether this error combines others, even if only one.</summary>
    public bool IsCombined => All[0] != this;

    /// <summary>Whether the setting's name is at fault, and not its value.</summary>
    public bool IsUnknownSetting { get; init; }

    public HoconOrigin Origin { get; }

    /// <summary>The full path of the setting; empty at the root.</summary>
    public string Path { get; }

    internal string Problem { get; }
}
