using System.Xml;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>An SVG image without scripts, links or fonts. Texts can contain any characters.</summary>
internal sealed class SvgDocument : IDisposable
{
    private readonly StringBuilder _text = new();
    private readonly XmlWriter _xml;

    public SvgDocument(string cssClass, int width, int height, string title, string style)
    {
        _xml = XmlWriter.Create(
            _text,
            new XmlWriterSettings
            {
                Indent = true,
                NewLineChars = "\n",
                OmitXmlDeclaration = true,
            }
        );
        _xml.WriteStartElement("svg", "http://www.w3.org/2000/svg");
        Attribute("class", Word(cssClass));
        Attribute("role", "img");
        Attribute("width", width);
        Attribute("height", height);
        Attribute("viewBox", $"0 0 {width} {height}");
        _xml.WriteElementString("title", SafeText.Sanitize(title));
        _xml.WriteElementString("style", "\n" + style);
    }

    public void Rectangle(string cssClass, int x, int y, int width, int height, int radius = 0)
    {
        Start("rect", cssClass);
        Attribute("x", x);
        Attribute("y", y);
        Attribute("width", width);
        Attribute("height", height);
        if (radius > 0)
            Attribute("rx", radius);
        _xml.WriteEndElement();
    }

    /// <param name="steps">The attribute <c>d</c>.</param>
    public void Path(string cssClass, string steps)
    {
        Start("path", cssClass);
        Attribute(
            "d",
            PlainWord.IsMadeOf(steps, " -")
                ? steps
                : throw new ArgumentException($"\"{steps}\" is no path", nameof(steps))
        );
        _xml.WriteEndElement();
    }

    /// <param name="full">The tooltip. Null if the text isn't shortened.</param>
    public void Text(string cssClass, int x, int y, string text, string? full = null)
    {
        Start("text", cssClass);
        Attribute("x", x);
        Attribute("y", y);
        _xml.WriteString(SafeText.Sanitize(text));
        if (full is not null)
            _xml.WriteElementString("title", SafeText.Sanitize(full));
        _xml.WriteEndElement();
    }

    /// <summary>The finished document.</summary>
    public string Close()
    {
        _xml.WriteEndElement();
        _xml.Flush();
        return _text.Append('\n').ToString();
    }

    public void Dispose() => _xml.Dispose();

    private static string Word(string word) =>
        PlainWord.IsMadeOf(word, "-_ ") ? word : throw new ArgumentException($"\"{word}\" is no class", nameof(word));

    private void Start(string name, string cssClass)
    {
        _xml.WriteStartElement(name);
        Attribute("class", Word(cssClass));
    }

    private void Attribute(string name, int value) => Attribute(name, value.ToString(CultureInfo.InvariantCulture));

    private void Attribute(string name, string value) => _xml.WriteAttributeString(name, value);
}
