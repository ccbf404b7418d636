namespace FedActors.Hocon.Syntax;

/// <summary>Parses one source into nodes, by recursive descent with one token of look-ahead.</summary>
internal sealed class Parser
{
    /// <summary>The maximum nesting depth, counting path names, braces, list indices and the path of an include.</summary>
    public const int NestingMax = 128;

    private const string NothingOpen =
        "no '{' is open here: remove it, or remove an earlier '}' that closed an object too soon";

    private readonly Source _source;
    private readonly SourceFiles _files;
    private readonly Tokenizer _tokenizer;
    private readonly KeyPath _prefix;
    private readonly List<string> _path;
    private int _listDepth;
    private Token _token;
    private Token _before;

    public Parser(Source source, SourceFiles files, KeyPath prefix)
    {
        _source = source;
        _files = files;
        _prefix = prefix;
        _path = [.. prefix.Names];
        _tokenizer = new Tokenizer(source);
    }

    /// <summary>Parses the whole source: an object, with or without braces, or a list.</summary>
    public Node ParseDocument()
    {
        try
        {
            return ParseRoot();
        }
        catch (HoconException error) when (error.Origin.File == _source.Name && Passwords.MayBeIn(LineOf(error.Origin)))
        {
            // A quote or a backslash in a password breaks it into tokens, any of which the message might show.
            throw new HoconException(error.Origin, "", "found an error in a line that may hold a password, so no part of it is "
                + "shown. Put the whole value in double quotes. In them, write \\\\ for a backslash and \\\" for a quote.");
        }
    }

    private string LineOf(HoconOrigin origin) =>
        _source.HasLines ? _source.Text.Split('\n').ElementAtOrDefault(origin.Line - 1) ?? "" : _source.Text;

    private Node ParseRoot()
    {
        Advance();
        var origin = _token.Origin;
        SkipNewlines();
        Node root = _token.Kind switch
        {
            TokenKind.ObjectOpen => ParseObject(),
            TokenKind.ArrayOpen => ParseArray(),
            _ => ParseFields(origin, TokenKind.End),
        };
        SkipNewlines();
        if (_token.Kind != TokenKind.End)
        {
            var cause = root is ArrayNode ? "write a section as name { ... }, not [name]" : "remove it, or the unbalanced brace before it";
            throw Error($"found {_token.Shown} after the end of the top-level value; {cause}.");
        }

        return root;
    }

    public static ObjectNode RequireObject(Node root, string path) => root as ObjectNode
        ?? throw new HoconException(root.Origin, path, "found a list; a configuration is an object, such as rounds = 10.");

    private ObjectNode ParseObject()
    {
        var opening = _token.Origin;
        Advance();
        var fields = ParseFields(opening, TokenKind.ObjectClose);
        Advance();
        return fields;
    }

    private ObjectNode ParseFields(HoconOrigin origin, TokenKind closing)
    {
        var fields = new ObjectNode(origin);
        SkipNewlines();
        while (_token.Kind != closing)
        {
            if (_token.Kind == TokenKind.End)
                throw Unclosed(origin);
            var name = ParseField(fields);
            SkipElementEnd(closing, "settings", name);
        }

        return fields;
    }

    /// <summary>
    /// Parses a setting or an include. Returns the names of the setting's key, or an empty list for an include.
    /// </summary>
    private IReadOnlyList<string> ParseField(ObjectNode fields)
    {
        if (_token is { Kind: TokenKind.Unquoted, Text: "include" })
        {
            var include = _token.Origin;
            Advance();
            if (_token.IsText)
            {
                ParseInclude(fields, include);
                return [];
            }

            throw Error(
                "found the name 'include' without a file; "
                + "write include \"file.conf\", or \"include\" in quotes for a setting of that name.");
        }

        var keyOrigin = _token.Origin;
        var key = ParseKey();
        var depth = _path.Count;
        _path.AddRange(key.Names);
        RequireShallow(keyOrigin);
        if (SkipNewlines() && _token.Kind is not (TokenKind.ObjectOpen or TokenKind.Separator or TokenKind.Append))
            throw new HoconException(keyOrigin, Place().ToString(), $"found a name without a value; write {WithSign(key)}.");
        fields.Put(key.Names, ParseAssigned(keyOrigin), keyOrigin);
        _path.RemoveRange(depth, _path.Count - depth);
        return key.Names;
    }

    /// <summary>
    /// Suggests the fix for a line such as <c>rounds 10</c> by inserting the missing equals sign at the first space.
    /// </summary>
    private static string WithSign(KeyPath key) =>
        key.ToString().Split(' ', 2, StringSplitOptions.RemoveEmptyEntries) is [var name, var value] ? $"{name} = {value}" : "name = value";

    private KeyPath ParseKey()
    {
        var tokens = new List<Token>();
        while (_token.IsText)
        {
            tokens.Add(_token);
            Advance();
        }

        if (tokens.Count == 0)
        {
            var fix = _token.Kind == TokenKind.ObjectClose ? NothingOpen : "write name = value";
            throw Error($"found {_token.Shown} where a setting's name is expected; {fix}.");
        }

        try
        {
            return KeyPathParser.FromTokens(tokens, tokens[0].Origin);
        }
        catch (HoconException e) when (e.Path.Length == 0 && _path.Count > 0)
        {
            throw new HoconException(e.Origin, Place().ToString(), e.Problem);
        }
    }

    private Node ParseAssigned(HoconOrigin keyOrigin)
    {
        var kind = _token.Kind;
        if (kind == TokenKind.ObjectOpen)
            return ParseValue();
        if (kind is not (TokenKind.Separator or TokenKind.Append))
            throw Error($"found {_token.Shown} after the setting's name; write '=', ':', '+=' or '{{' there.");
        if (kind == TokenKind.Append && _listDepth > 0)
            throw Error(
                "found '+=' inside a list, where there is no earlier value to extend; write the whole list with '='.");
        var origin = _token.Origin;
        Advance();
        var value = SkipNewlines() || _token.Kind is TokenKind.End or TokenKind.ObjectClose ? ParseValueBelow(keyOrigin) : ParseValue();
        if (kind == TokenKind.Separator)
            return value;
        var place = Place();
        var before = new ReferenceNode(place, origin)
        {
            Prefix = KeyPath.Root, Place = place, Optional = true, SeesEnvironment = false,
        };
        var appended = new ArrayNode([value], value.Origin);
        return new ConcatenationNode([new(before, ""), new(appended, "")], place, origin) { Appended = appended };
    }

    /// <summary>
    /// Parses a value that starts on a later line than its '='. The next setting must not be mistaken for that value.
    /// </summary>
    private Node ParseValueBelow(HoconOrigin keyOrigin)
    {
        var first = _token;
        var isSetting = !first.StartsValue || (first.Kind == TokenKind.Unquoted && LikelyCause.IsInclude(_source.Text, first.At));
        var value = isSetting ? null : ParseValue();
        isSetting |= first.IsText && (_token.Kind is TokenKind.Separator or TokenKind.Append
            || value is ConcatenationNode { Pieces: var pieces } && pieces.Any(piece => piece.Node is ObjectNode));
        return value is not null && !isSetting ? value : throw new HoconException(
            keyOrigin, Place().ToString(), "found no value after the setting's name; "
            + "add a value, such as 10, \"text\", [1, 2] or { name = value }, or remove the setting.");
    }

    private Node ParseValue()
    {
        if (!_token.StartsValue)
        {
            var fix = _token.Kind == TokenKind.Separator ? "remove the extra '=' or ':'" : "add a value, such as 10, \"text\", [1, 2] or { name = value }";
            throw Error($"found {_token.Shown} where a value is expected; {fix}.");
        }

        var first = _token;
        var node = ParsePiece();
        if (_token.StartsValue)
            node = ParseConcatenation(first, node);
        return first.Kind == TokenKind.Unquoted && node is ScalarNode { Value.Text: var text } && LikelyCause.Quotes(text) is { } problem
            ? throw new HoconException(first.Origin, Place().ToString(), problem)
            : node;
    }

    private Node ParseConcatenation(Token first, Node firstNode)
    {
        var pieces = new List<Piece> { new(firstNode, "") };
        var text = first.IsText ? new StringBuilder(first.Text) : null;
        while (_token.StartsValue)
        {
            var token = _token;
            text = token.IsText ? text?.Append(token.Spacing).Append(token.Text) : null;
            pieces.Add(new Piece(ParsePiece(), token.Spacing));
        }

        return text is null
            ? new ConcatenationNode(pieces, Place(), first.Origin)
            : new ScalarNode(new HoconScalar(HoconKind.String, text.ToString(), first.Origin));
    }

    private Node ParsePiece()
    {
        var token = _token;
        switch (token.Kind)
        {
            case TokenKind.ObjectOpen:
                return ParseObject();
            case TokenKind.ArrayOpen:
                return ParseArray();
        }

        Advance();
        return token.Kind switch
        {
            TokenKind.Substitution => new ReferenceNode(token.Path!, token.Origin)
            {
                Prefix = _prefix, Place = Place(), Optional = token.Optional,
            },
            TokenKind.Quoted => new ScalarNode(new HoconScalar(HoconKind.String, token.Text, token.Origin)),
            _ => new ScalarNode(new HoconScalar(Literal.KindOf(token.Text), token.Text, token.Origin)),
        };
    }

    private ArrayNode ParseArray()
    {
        var opening = _token.Origin;
        var items = new List<Node>();
        _listDepth++;
        Advance();
        SkipNewlines();
        while (_token.Kind != TokenKind.ArrayClose)
        {
            if (_token.Kind == TokenKind.End)
                throw Error($"found the end of the text inside the list that opens at {opening}; close it with ']'.");
            _path.Add($"[{items.Count}]");
            RequireShallow(_token.Origin);
            items.Add(ParseValue());
            _path.RemoveAt(_path.Count - 1);
            SkipElementEnd(TokenKind.ArrayClose, "values of a list", []);
        }

        _listDepth--;
        Advance();
        return new ArrayNode(items, opening);
    }

    private void ParseInclude(ObjectNode fields, HoconOrigin origin)
    {
        var call = "";
        for (; _token.Kind == TokenKind.Unquoted; Advance())
            call += _token.Text;
        if (call is not ("" or "file(" or "required(" or "required(file(") || _token.Kind != TokenKind.Quoted)
        {
            throw Error($"found include {call}{(_token.Kind == TokenKind.Quoted ? "" : " without a quoted name")}; the allowed "
                + "forms are include \"x\", include file(\"x\") and include required(\"x\"), with the name in double quotes.");
        }

        var name = _token.Text;
        Advance();
        for (var open = call.Count(c => c == '('); open > 0; Advance())
        {
            if (_token.Kind != TokenKind.Unquoted || _token.Text.Any(c => c != ')') || _token.Text.Length > open)
            {
                throw Error(
                    $"found {_token.Shown} where the include's closing ')' is expected; write include "
                    + $"{call}\"{name}\"{new string(')', open)}.");
            }

            open -= _token.Text.Length;
        }

        if (_listDepth > 0)
        {
            throw new HoconException(
                origin, Place().ToString(),
                    "found an include inside a list; include the file under a name, and refer to it with ${name}.");
        }

        var required = call.StartsWith("required", StringComparison.Ordinal);
        if (_files.LoadInclude(name, _source, required, origin, Place()) is { } included)
            fields.MergeOver(included);
    }

    /// <summary>Skips the separator between elements: newlines and at most one comma.</summary>
    private void SkipElementEnd(TokenKind closing, string elements, IReadOnlyList<string> name)
    {
        var value = _before;
        var newline = SkipNewlines();
        if (_token.Kind == TokenKind.Comma)
        {
            Advance();
            if (!newline && value.Kind == TokenKind.Unquoted && _token.Kind == TokenKind.Unquoted && char.IsAsciiDigit(_token.Text[0])
                && LikelyCause.DecimalComma(_source.Text, value.At, closing == TokenKind.ArrayClose) is { } problem)
                throw new HoconException(value.Origin, new KeyPath([.. _path, .. name]).ToString(), problem);
            SkipNewlines();
            if (_token.Kind == TokenKind.Comma)
                throw Error("found two commas in a row; remove one.");
            return;
        }

        if (!newline && _token.Kind != closing && _token.Kind != TokenKind.End)
        {
            throw Error($"found {_token.Shown} after a value; " + _token.Kind switch
            {
                TokenKind.Separator when _token.Text == ":" => QuotesWanted(),
                TokenKind.ObjectClose when closing == TokenKind.End => NothingOpen,
                _ => $"separate {elements} with a newline or a comma",
            } + ".");
        }
    }

    /// <summary>
    /// Explains that text containing ':' must be quoted. The usual cause is an unquoted address with a port. On a command line,
    /// the shell also removes the outer quotes.
    /// </summary>
    private string QuotesWanted() => _source.HasLines
        ? "text that contains ':' must be in double quotes, such as \"0.0.0.0:7443\""
        : "text that contains ':' must be in double quotes, and the whole argument in single quotes: --set "
            + "'name=\"0.0.0.0:7443\"'";

    private bool SkipNewlines()
    {
        var any = false;
        for (; _token.Kind == TokenKind.Newline; Advance())
            any = true;
        return any;
    }

    private void RequireShallow(HoconOrigin origin)
    {
        if (_path.Count > NestingMax)
        {
            throw new HoconException(
                origin, "", $"found settings nested more than {NestingMax} levels deep; reduce the nesting.");
        }
    }

    private void Advance()
    {
        try
        {
            _before = _token;
            _token = _tokenizer.Next();
        }
        catch (HoconException e) when (e.Path.Length == 0 && _path.Count > 0)
        {
            throw new HoconException(e.Origin, Place().ToString(), e.Problem);
        }
    }

    private HoconException Unclosed(HoconOrigin opening)
    {
        var misplaced = _source.HasLines ? Braces.FirstMisplaced(_source) : null;
        return Error($"found the end of the text inside the object that opens at {opening}; close it with '}}'"
            + (misplaced is var (inner, closing) ? $", perhaps before line {closing.Line}, whose '}}' closes the object that opens at {inner}." : "."));
    }

    private KeyPath Place() => _path.Count == 0 ? KeyPath.Root : new KeyPath([.. _path]);

    private HoconException Error(string problem) => new(_token.Origin, Place().ToString(), problem);
}
