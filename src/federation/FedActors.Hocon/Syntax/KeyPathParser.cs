namespace FedActors.Hocon.Syntax;

/// <summary>Reads path expressions.</summary>
internal static class KeyPathParser
{
    private static readonly SearchValues<char> Plain = SearchValues.Create("abcdefghijklmnopqrstuvwxyz-.");

    /// <summary>Parses a path written in code, such as <c>network.port</c>.</summary>
    public static KeyPath Parse(string text)
    {
        // Reading a configuration looks up hundreds of plain paths, which need no tokenizer.
        if (!text.AsSpan().ContainsAnyExcept(Plain) && text.Split('.') is var names && !names.Contains(""))
            return new KeyPath(names);

        var tokenizer = new Tokenizer(new Source($"the path '{text}'", text, null, HasLines: false));
        var tokens = new List<Token>();
        for (var token = tokenizer.Next(); token.Kind != TokenKind.End; token = tokenizer.Next())
        {
            if (!token.IsText)
            {
                throw new HoconException(
                    token.Origin, "", $"found {token.Shown} in a path; put names with special characters in double quotes.");
            }

            tokens.Add(token);
        }

        return FromTokens(tokens, new HoconOrigin(text, 0, 0));
    }

    /// <summary>
    /// Builds a path from tokens. Dots separate names only in unquoted text, and inner white space is part of the name.
    /// </summary>
    public static KeyPath FromTokens(IReadOnlyList<Token> tokens, HoconOrigin origin)
    {
        var names = new List<string>();
        var name = new StringBuilder();
        var quoted = false;
        for (var i = 0; i < tokens.Count; i++)
        {
            if (i > 0)
                name.Append(tokens[i].Spacing);
            if (tokens[i].Kind == TokenKind.Quoted)
            {
                name.Append(tokens[i].Text);
                quoted = true;
                continue;
            }

            var parts = tokens[i].Text.Split('.');
            for (var p = 0; p < parts.Length; p++)
            {
                name.Append(parts[p]);
                if (p + 1 < parts.Length)
                    EndName();
            }
        }

        EndName();
        return new KeyPath(names);

        void EndName()
        {
            if (name.Length == 0 && !quoted)
            {
                throw new HoconException(
                    origin, "", "found a path with an empty name; write names separated by single dots, or \"\" for a name that is empty.");
            }

            names.Add(name.ToString());
            name.Clear();
            quoted = false;
        }
    }
}
