# shellcheck shell=bash
# LiveFailureTests runs this script.
certificate() { # that the agent presents
    on s1 'openssl s_client -connect 127.0.0.1:8501 </dev/null 2>/dev/null | openssl x509'
}
old=$(certificate)
renew() {
    consulgen secrets "$INVENTORY" -o ~/secrets --rotate s1 && deploy &&
        new=$(certificate) && [[ $new != "$old" ]]
}
during 'a certificate is renewed' renew
count_lost
