namespace FedActors.Core;

/// <summary>Bounds the names and values that a message quotes.</summary>
internal static class Quote
{
    public static string Shorten(string text) => text.Length <= 60 ? text : $"{text[..60]}...";

    /// <summary>Formats up to twenty names as a quoted list for use in a message.</summary>
    public static string List(IEnumerable<string> names)
    {
        string[] shown = [.. names.Take(21).Select(name => $"\"{Shorten(name)}\"")];
        return string.Join(", ", shown.Take(20)) + (shown.Length > 20 ? " and more" : "");
    }
}
