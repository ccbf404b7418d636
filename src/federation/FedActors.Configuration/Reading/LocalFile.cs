namespace FedActors.Configuration.Reading;

/// <summary>
/// A file that is opened while the setting that names it is read. Only a local configuration yields one, so reading a submitted
/// run cannot reach this machine's files.
/// </summary>
internal sealed class LocalFile
{
    private LocalFile(string path) => Path = path;

    public string Path { get; }

    /// <param name="refusal">Explains what to do instead in a run that is submitted to a seed node.</param>
    /// <exception cref="HoconException">The configuration is not local.</exception>
    public static LocalFile Of(ConfigSection section, string name, string refusal) =>
        section.IsLocal ? new(PathOf(section, name)) : throw section.Error(name, refusal);

    /// <summary>
    /// Returns the full path that a setting names. A path from another machine stays as written, because it means nothing here.
    /// </summary>
    public static string PathOf(ConfigSection section, string name) => section.RequiredString(name) switch
    {
        var written when written.Contains('\0') => throw section.Error(name, "found a null character; expected a path."),
        var written when !section.IsLocal => written,
        var written => System.IO.Path.GetFullPath(
            System.IO.Path.Combine(ConfigurationLoader.DirectoryOf(section.OriginOf(name)), written)),
    };

    /// <inheritdoc cref="UserAssembly.LoadPublicTypes"/>
    public Type[] LoadPublicTypes() => UserAssembly.LoadPublicTypes(Path);
}
