namespace FedActors.Hocon.Values;

/// <summary>The names that lead from the root to a setting.</summary>
internal sealed class KeyPath(IReadOnlyList<string> names)
{
    public static KeyPath Root { get; } = new([]);

    public IReadOnlyList<string> Names { get; } = names;

    public KeyPath Under(KeyPath prefix) => prefix.Names.Count == 0 ? this : new KeyPath([.. prefix.Names, .. Names]);

    public override string ToString() => Show(Names);

    /// <summary>
    /// Formats a path so that it can be copied into a file, with names quoted if necessary and list indices as <c>[0]</c>.
    /// </summary>
    public static string Show(IReadOnlyList<string> names)
    {
        var text = new StringBuilder();
        foreach (var name in names)
        {
            if (text.Length > 0 && !name.StartsWith('['))
                text.Append('.');
            if (name.StartsWith('[') || (name.Length > 0 && name.All(c => char.IsLetterOrDigit(c) || c is '-' or '_' or ' ' or '/')))
                text.Append(name);
            else
                JsonText.AppendString(text, name);
        }

        return text.ToString();
    }
}
