using System.Text.Encodings.Web;

namespace FedActors.Runs.Jobs;

/// <summary>Formats the text of generated configuration files.</summary>
internal static class HoconText
{
    /// <summary>Quotes text as a JSON string, so that HOCON reads it literally.</summary>
    public static string Quoted(string text) =>
        $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    /// <summary>
    /// Returns a file's path, quoted and relative to the directory of the configuration file that refers to it.
    /// </summary>
    public static string PathFrom(string directory, string file) =>
        Quoted(Path.GetRelativePath(directory, file).Replace(Path.DirectorySeparatorChar, '/'));

    /// <summary>Returns one configuration line for each <c>path=value</c> or <c>path+=value</c>.</summary>
    public static string Lines(IEnumerable<string> settings) =>
        string.Concat(settings.Select(setting => setting.Split('=', 2))
            .Select(parts => parts[0] is [.. var list, '+'] ? $"{list} += {parts[1]}\n" : $"{parts[0]} = {parts[1]}\n"));
}
